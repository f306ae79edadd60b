# A small project: migrations, of which the second adds a foreign key, and tests that use the admin.
from_debian python3-django python3-psycopg2
cd "$WORK"
/usr/bin/python3 -m django startproject site_ .
manage() { /usr/bin/python3 manage.py "$@"; }
manage startapp fleet
cat >>site_/settings.py <<'END'
import os
INSTALLED_APPS += ['fleet', 'django.contrib.postgres']
DATABASES = {'default': {'ENGINE': 'django.db.backends.postgresql', 'NAME': os.environ['PGDATABASE']}}
END
cat >>fleet/models.py <<'END'
from django.contrib.postgres import fields, indexes
class Boat(models.Model):
    class Meta:
        indexes = [indexes.GinIndex(fields=['tags'])]
    name = models.CharField(max_length=20, unique=True)
    address = models.GenericIPAddressField()
    tags = fields.ArrayField(models.TextField())
END
manage makemigrations
manage migrate
echo "    owner = models.ForeignKey('auth.User', models.CASCADE, null=True)" >>fleet/models.py
echo "from .models import Boat; admin.site.register(Boat, search_fields=['@name'])" >>fleet/admin.py
cat >>fleet/tests.py <<'END'
from django.contrib.auth.models import User
from .models import Boat
class Admin(TestCase):
    def test_boats(self):
        jason = User.objects.create_superuser('jason')
        self.client.force_login(jason)
        self.client.post('/admin/fleet/boat/add/', {'name': 'Swift oars', 'address': '::1', 'tags': 'a,b', 'owner': jason.pk})
        self.assertContains(self.client.get('/admin/fleet/boat/?q=oar'), '1 boat')
        self.assertEqual(Boat.objects.get(tags__contains=['b']).owner, jason)
        jason.delete()
        self.assertFalse(Boat.objects.exists())
END
manage makemigrations
manage migrate
says FleetBoat manage inspectdb
sql -U postgres -c "ALTER ROLE $PGUSER CREATEDB" # for the database of the tests
manage test
