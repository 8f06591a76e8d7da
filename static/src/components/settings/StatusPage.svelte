<h3>StatusPage</h3>
