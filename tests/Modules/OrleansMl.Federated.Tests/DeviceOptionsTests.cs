using OrleansMl.Federated.Core.Devices;

namespace OrleansMl.Federated.Tests;

public sealed class DeviceOptionsTests
{
    [Theory]
    [InlineData("*")]
    [InlineData("https://app.example.org")]
    [InlineData("http://127.0.0.1:8000")]
    public void A_valid_origin_is_accepted(string origin) =>
        Assert.Empty(new DeviceOptions { Origins = [origin] }.Problems());

    [Theory]
    [InlineData("")]
    [InlineData("app.example.org")]
    [InlineData("https://app.example.org/")]
    [InlineData("https://app.example.org/app")]
    [InlineData("ftp://app.example.org")]
    [InlineData("https://*.example.org")]
    public void An_origin_that_no_browser_would_send_is_rejected_by_name(string origin) =>
        Assert.Contains(
            $"'{origin}'",
            Assert.Single(new DeviceOptions { Origins = [origin] }.Problems()),
            StringComparison.Ordinal
        );
}
