using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using OrleansMl.Client.Hosting;

namespace OrleansMl.Client.Tests.Hosting;

public sealed class ConnectionNameTests
{
    [Theory]
    [InlineData("http://127.0.0.1:1/ml,http://127.0.0.1:2/ml", null)]
    [InlineData("Endpoints=http://127.0.0.1:1/ml,http://127.0.0.1:2/ml;ApiKey=Ab1=", "Ab1=")]
    public void The_connection_string_sets_the_endpoints_and_the_key(string connection, string? key)
    {
        var options = Read(connection);

        Assert.Equal(
            [new("http://127.0.0.1:1/ml"), new("http://127.0.0.1:2/ml")],
            options.Endpoints
        );
        Assert.Equal(key, options.ApiKey);
    }

    [Theory]
    [InlineData(null)]
    [InlineData("secret")]
    [InlineData("ApiKey=secret")]
    [InlineData("Endpoints=http://127.0.0.1:1;Key=secret")]
    public void An_invalid_connection_is_named_without_its_secret(string? connection)
    {
        var error = Assert.Throws<OptionsValidationException>(() => Read(connection));

        Assert.StartsWith("ConnectionStrings:ml", error.Message);
        Assert.DoesNotContain("secret", error.Message);
    }

    private static OrleansMlClientOptions Read(string? connection)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Configuration["ConnectionStrings:ml"] = connection;
        builder.AddOrleansMlClient("ml");

        using var host = builder.Build();
        return host.Services.GetRequiredService<IOptions<OrleansMlClientOptions>>().Value;
    }
}
