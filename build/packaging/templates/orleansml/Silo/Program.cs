var builder = WebApplication.CreateBuilder(args);
builder.AddTelemetry();
builder.UseOrleans(silo =>
{
    silo.UseOrleansMlClustering();
    silo.AddOrleansMl();
});

var app = builder.Build();
app.MapOrleansMl("/ml");
app.MapOrleansMlConsole();
app.Run();
