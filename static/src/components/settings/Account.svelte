<h3>Account</h3>
