using Microsoft.Extensions.Configuration;

var builder = DistributedApplication.CreateBuilder(args);

var ml = builder.AddOrleansMl<Projects.Silo>("ml");

// Without PostgreSQL, one silo uses an embedded database.
if (builder.Configuration.GetConnectionString("mldb") is not null)
    ml.WithPostgres(builder.AddConnectionString("mldb")).WithReplicas(2);

builder
    .AddProject<Projects.Api>("api")
    .WithHttpEndpoint(builder.Configuration.GetValue("ApiPort", 5280))
    .WithHttpHealthCheck("/health")
    .WithReference(ml)
    .WaitFor(ml);

builder.Build().Run();
