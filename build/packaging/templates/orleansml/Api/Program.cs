using OrleansMl.Client;
using OrleansMl.Client.Hosting;
using OrleansMl.Client.Serving.Typed;

var builder = WebApplication.CreateBuilder(args);
builder.AddTelemetry();
builder.AddOrleansMlClient("ml");
builder.Services.AddHostedService<ModelTrainer>();

var app = builder.Build();
var model = app
    .Services.GetRequiredService<IOrleansMlClient>()
    .Model<Parcel, Prediction>("parcels");

app.MapHealthChecks("/health");
app.MapGet(
    "/predict",
    ([AsParameters] Parcel parcel, CancellationToken cancellationToken) =>
        model.InferAsync(parcel, cancellationToken: cancellationToken)
);
app.Run();

internal sealed record Parcel(
    string Carrier,
    [Tensor("weight_kg")] float WeightKg,
    [Tensor("distance_km")] float DistanceKm,
    bool Express
);

internal sealed record Prediction([Tensor("late_probability")] float LateProbability);
