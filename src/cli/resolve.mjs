// The supervisors of 0.2.0 to 0.7.0 preload this file, also after a later release has been installed.
import './preload.mjs';
