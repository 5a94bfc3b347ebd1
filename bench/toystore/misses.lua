-- Looks the toys up in turn, so that a cache of one toy always misses.
local toys = { "Tux", "Uno", "Clue", "Lego", "Chess", "Barbie", "Bubbles", "Frisbee", "Twister", "Elephant" }
local count = 0

request = function()
  count = count + 1
  return wrk.format("GET", "/products/" .. toys[count % #toys + 1])
end
