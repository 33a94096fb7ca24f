"""A lab and a browser for the tests of the page. $SWARMLAB names the binary, $CHROMIUM the browser."""

import atexit
import functools
import os
import pathlib
import re
import subprocess
import sys
import unittest

from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import expect, sync_playwright

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "Tests/Integration"))
from classroom import Classroom
from lab import Lab

# Markup that would show if any of it were taken for markup.
MARKUP = '</script><!--<img id=planted src=x onerror="document.title=1">&amp;@script@'
PATIENCE_MS = 60_000
expect.set_options(timeout=PATIENCE_MS)


@functools.cache
def browser():
    """One headless Chromium for all tests, which can resolve no name but the loopback's."""
    driver = sync_playwright().start()
    atexit.register(driver.stop)
    return driver.chromium.launch(
        executable_path=os.environ.get("CHROMIUM", "/usr/bin/chromium"),
        args=["--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost"])


class Stage(unittest.TestCase):
    """A test with a lab of its own. An error in a page's script, or a request to elsewhere, fails it."""

    def up(self, *words):
        """Makes the lab; without words, one of three managers and three workers."""
        self.lab = Lab(os.environ["SWARMLAB"], *(words or ("--managers", "3", "--workers", "3", "--seed", "7")))
        self.addCleanup(self.lab.remove)
        self.address = self.lab.verb("dashboard").strip()

    def docker(self, *words, node="manager1"):
        """What the built-in docker prints on a node."""
        return subprocess.run(
            [self.lab.binary, "exec", "--name", "own", node, "docker", *words],
            env=self.lab.environment, capture_output=True, text=True, check=True).stdout

    def serve_web(self, replicas=6):
        """Starts a web service, and lets the time pass that it needs."""
        self.docker(*f"service create -d --name web --replicas {replicas} -p 8080:80 nginx:alpine".split())
        self.advance("20s")

    def advance(self, span):
        """Lets virtual time pass."""
        self.lab.verb("clock", "advance", span)

    def open(self, address=None, **options):
        """Opens the dashboard, or a report, and waits until it shows the lab and its past."""
        address = address or self.address
        page = self.new_page((address, address.rsplit("/", 2)[0] + "/dashboard"), **options)
        page.goto(address)
        expect(page.locator("#why-title")).to_be_attached()
        expect(page.locator("#why")).not_to_contain_text(re.compile("Replaying|불러오는 중"))
        return page

    def new_page(self, own, **options):
        """An empty page in a browser profile of its own, which may ask only for addresses that begin with `own`."""
        troubles = []
        context = browser().new_context(**{"viewport": {"width": 1440, "height": 900}, **options})
        self.addCleanup(lambda: self.assertEqual(troubles, []))
        self.addCleanup(context.close)
        self.page = page = context.new_page()
        page.set_default_timeout(PATIENCE_MS)
        page.on("pageerror", lambda error: troubles.append(error.stack))
        page.on("console", lambda line: "Content Security Policy" in line.text and troubles.append(line.text))
        page.on("request", lambda request: request.url.startswith(own) or troubles.append(request.url))
        return page

    def click(self, name):
        """Clicks the first button that a screen reader calls so."""
        self.page.get_by_role("button", name=name, exact=True).first.click()

    def choose(self, menu, item):
        """Opens a menu and chooses one of its items."""
        self.click(menu)
        self.page.get_by_role("menuitem", name=item, exact=True).click()

    def shows(self, selector, text):
        """Waits until a part of the page has a text in it."""
        expect(self.page.locator(selector)).to_contain_text(text)

    def assert_accessible(self):
        """axe-core finds nothing on the page as it is."""
        results = Axe().run(self.page)
        self.assertEqual(results.violations_count, 0, results.generate_report())
