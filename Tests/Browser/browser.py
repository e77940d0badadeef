"""Starts a program's server and a headless Chromium."""

import contextlib
import subprocess

from selenium import webdriver
from selenium.common.exceptions import StaleElementReferenceException
from selenium.webdriver.support.ui import WebDriverWait


@contextlib.contextmanager
def server(*arguments):
    """The lines that `i2vbench ARGUMENTS` prints when it has started, while it runs."""
    process = subprocess.Popen(["i2vbench", *arguments], stdout=subprocess.PIPE, text=True)
    try:
        yield process.stdout
    finally:
        process.terminate()
        process.wait()


def browser(width=1280, height=900, dark=False):
    options = webdriver.ChromeOptions()
    options.binary_location = "/usr/bin/chromium"
    for flag in ["--headless=new", "--no-sandbox", "--disable-gpu", "--hide-scrollbars"]:
        options.add_argument(flag)
    driver = webdriver.Chrome(options, webdriver.ChromeService("/usr/bin/chromedriver"))
    driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", {
        "width": width, "height": height, "deviceScaleFactor": 1, "mobile": width < 600,
    })
    scheme = {"name": "prefers-color-scheme", "value": "dark" if dark else "light"}
    driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"features": [scheme]})
    return driver


def waiting(driver, seconds):
    """Waits for conditions, also while the page exchanges the elements that they look at."""
    return WebDriverWait(driver, seconds, ignored_exceptions=[StaleElementReferenceException])


def click(wait, *locator):
    """Clicks an element once it is there; looks for it again where the page has exchanged it in between."""
    wait.until(lambda driver: driver.find_element(*locator).click() or True)
