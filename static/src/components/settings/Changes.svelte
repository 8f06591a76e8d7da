<h3>Changes</h3>
