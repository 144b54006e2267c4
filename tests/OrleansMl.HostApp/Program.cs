// An application with its own silo, which the tests in OrleansMl.Cases.Tests/Hosts start in several cultures and time zones, or in several releases.
using System.Globalization;
using OrleansMl.Client.Typed;
using OrleansMl.HostApp;
using OrleansMl.HostApp.Releases;

const string Model = "fares";

var builder = WebApplication.CreateBuilder(args);
builder.Logging.SetMinimumLevel(LogLevel.Warning);
builder.Logging.AddFilter("Microsoft.Hosting.Lifetime", LogLevel.Information);
if (builder.Configuration.GetValue<int?>("Release") is { } release)
{
    await Release.RunAsync(builder, release);
    return;
}

builder.UseOrleans(silo =>
{
    silo.UseLocalhostClustering(
        builder.Configuration.GetValue<int>("SiloPort"),
        builder.Configuration.GetValue<int>("GatewayPort"),
        serviceId: "oml",
        clusterId: "oml"
    );

    // Added first, so that it cannot rely on the order of registration.
    silo.AddStartupTask(TrainAsync);
    silo.AddOrleansMl();
});

var app = builder.Build();
app.MapOrleansMl("/ml");
app.MapGet("/locale", () => $"{CultureInfo.CurrentCulture.Name} {TimeZoneInfo.Local.Id}");
app.MapPost("/trips", PredictAsync);
await app.RunAsync();

static Task TrainAsync(IServiceProvider services, CancellationToken cancellationToken) =>
    services
        .GetRequiredService<OrleansMlContext>()
        .TrainAsync(
            Trip.Draw(count: 800, seed: 1),
            trip => trip.Fare,
            Model,
            new() { Kind = ModelKind.Linear },
            cancellationToken
        );

// Reports every second outcome at once, which is before its prediction is stored.
static async Task<List<object>> PredictAsync(
    OrleansMlContext ml,
    CancellationToken cancellationToken
)
{
    var fares = ml.Predictor(Model, (Trip trip) => trip.Fare);
    List<object> results = [];
    foreach (var trip in Trip.Draw(count: 100, seed: 2))
    {
        var prediction = await fares.PredictAsync(trip, cancellationToken);
        var isReported =
            trip.Id % 2 == 0
            && await fares.ReportOutcomeAsync(prediction.Id, trip.Fare, cancellationToken);
        results.Add(
            new
            {
                prediction.Id,
                Predicted = prediction.Value,
                Actual = trip.Fare,
                IsReported = isReported,
            }
        );
    }
    return results;
}
