<h3>Notifications</h3>
