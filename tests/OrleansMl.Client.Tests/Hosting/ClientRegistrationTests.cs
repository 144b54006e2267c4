using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Reflection;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Options;
using OrleansMl.Client.Datasets;
using OrleansMl.Client.Hosting;
using OrleansMl.Client.Serving;

namespace OrleansMl.Client.Tests.Hosting;

public sealed class ClientRegistrationTests
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public void A_section_replaces_the_default_endpoint_and_sets_nested_options()
    {
        using var services = Build(
            "Endpoints:0=http://127.0.0.1:1",
            "Endpoints:1=http://127.0.0.1:2",
            "timeout=00:00:05",
            "Hedging:Budget=0.05",
            "Breaker=false"
        );

        var options = services.GetRequiredService<IOptions<OrleansMlClientOptions>>().Value;

        Assert.Equal([1, 2], options.Endpoints.Select(endpoint => endpoint.Port));
        Assert.Equal(TimeSpan.FromSeconds(5), options.Timeout);
        Assert.Equal(0.05, options.Hedging!.Budget);
        Assert.Null(options.Breaker);
    }

    [Theory]
    [InlineData("Endpoint=http://127.0.0.1:1", "OrleansMl:Endpoint is not an option")]
    [InlineData("Endpoints=oml", "OrleansMl:Endpoints: expected an address")]
    [InlineData("Timeout=1", "OrleansMl:Timeout: expected a duration")]
    [InlineData("Hedging:Burst=many", "OrleansMl:Hedging:Burst: expected an integer")]
    [InlineData("MaxRetries=-1", "MaxRetries must be 0 to 1000")]
    public async Task Invalid_configuration_fails_at_startup(string setting, string message)
    {
        await using var services = Build(setting);

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() =>
            services
                .GetRequiredService<IAsyncStartupValidator>()
                .ValidateAsync(TestContext.Current.CancellationToken)
        );

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_client_is_registered_and_its_interface_has_all_of_its_members()
    {
        using var services = Build();
        var clients = typeof(OrleansMlClient)
            .Assembly.GetExportedTypes()
            .Where(type => type.IsClass && type.Name.EndsWith("Client", StringComparison.Ordinal))
            .Where(type => !type.IsAssignableTo(typeof(IInferenceClient)));

        Assert.All(clients, client =>
            Assert.Equal(Members(client), Members(client.GetInterface($"I{client.Name}")!))
        );
        Assert.All(typeof(IOrleansMlClient).GetProperties(), part =>
            Assert.Same(
                part.GetValue(services.GetRequiredService<OrleansMlClient>()),
                services.GetService(part.PropertyType)
            )
        );

        static IEnumerable<string> Members(Type type) =>
            type.GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
                .Where(m => m.Name != "Dispose" && !m.IsDefined(typeof(EditorBrowsableAttribute)))
                .Select(m =>
                    $"{m.Name}({string.Join(", ", m.GetParameters().Select(p => $"{p.Name}={p.DefaultValue}"))})"
                )
                .Order(StringComparer.Ordinal);
    }

    [Fact]
    public async Task The_health_check_tries_each_gateway_once_and_reports_a_rejected_key()
    {
        await using var starting = await FakeGateway.StartAsync();
        await using var ready = await FakeGateway.StartAsync();
        starting.OnJson("GET", "/health/ready", "starting", 503);
        ready
            .On("GET", "/health/ready", (context, n) =>
                FakeGateway.Json(context, "", n < 3 ? 200 : 503)
            )
            .On("GET", "/api/v1/gateways", (context, n) =>
                n == 1
                    ? FakeGateway.Json(context, "")
                    : FakeGateway.Error(context, 401, "unauthorized", "The key was revoked.")
            );
        await using var services = Build($"Endpoints={starting.Address},{ready.Address}");

        var (healthy, revoked, down) = (await CheckAsync(), await CheckAsync(), await CheckAsync());

        Assert.Equal(
            (HealthStatus.Healthy, HealthStatus.Unhealthy, HealthStatus.Unhealthy),
            (healthy.Status, revoked.Status, down.Status)
        );
        Assert.Contains("revoked", revoked.Description, StringComparison.Ordinal);
        Assert.Equal(2, starting.Requests.Count);

        async Task<HealthReportEntry> CheckAsync() =>
            (
                await services.GetRequiredService<HealthCheckService>().CheckHealthAsync(Cancel)
            ).Entries["orleansml"];
    }

    [Fact]
    public async Task A_call_is_one_span_that_the_gateway_continues()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.On("GET", "/api/v1/datasets/sales", (context, n) =>
            n == 1
                ? FakeGateway.Error(context, 503, "unavailable", "Starting.")
                : FakeGateway.Error(context, 404, "not_found", "No such dataset.")
        );
        await using var services = Build($"Endpoints={gateway.Address}", "RetryDelay=00:00:00.001");
        using var request = new Activity("request").Start();
        var spans = new ConcurrentQueue<Activity>();
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == OrleansMlTelemetry.ActivitySourceName,
            // Other tests run concurrently.
            Sample = (ref span) =>
                span.Parent.TraceId == request.TraceId
                    ? ActivitySamplingResult.AllDataAndRecorded
                    : ActivitySamplingResult.None,
            ActivityStopped = spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);

        await Assert.ThrowsAsync<OrleansMlException>(() =>
            services.GetRequiredService<IDatasetsClient>().GetAsync("sales", Cancel)
        );
        await Assert.ThrowsAsync<OrleansMlException>(() =>
            services
                .GetRequiredService<IInferenceClient>()
                .DescribeAsync("churn", cancellationToken: Cancel)
        );

        Assert.Equal(
            [("GET /api/v1/datasets", 2, "not_found"), ("describe churn", 1, "route_not_found")],
            spans.Select(span =>
                (
                    span.DisplayName,
                    (int)span.GetTagItem("oml.attempts")!,
                    $"{span.GetTagItem("error.type")}"
                )
            )
        );
        Assert.All(gateway.Requests, sent =>
            Assert.Contains(
                $"{request.TraceId}",
                sent.Headers["traceparent"],
                StringComparison.Ordinal
            )
        );
    }

    private static ServiceProvider Build(params string[] settings) =>
        new ServiceCollection()
            .AddLogging()
            .AddOrleansMlClient(
                new ConfigurationBuilder()
                    .AddCommandLine([.. settings.Select(setting => $"OrleansMl:{setting}")])
                    .Build()
                    .GetSection("OrleansMl")
            )
            .BuildServiceProvider(new ServiceProviderOptions { ValidateOnBuild = true });
}
