using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.EntityFrameworkCore;
using Orleans.Serialization;
using Orleans.Storage;
using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Recommendations;
using OrleansMl.Hosting;
using Shop;

var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;

builder.UseOrleans(silo =>
{
    var port = settings.GetValue("Silo:Port", 11_111);
    var gateway = settings.GetValue("Silo:Gateway", 30_000);

    if (settings.GetConnectionString("orleans") is { } database)
    {
        silo.ConfigureEndpoints(IPAddress.Loopback, port, gateway);
        silo.UseAdoNetClustering(options =>
        {
            options.Invariant = "Npgsql";
            options.ConnectionString = database;
        });
        silo.AddAdoNetGrainStorage(
            Names.Orders,
            storage =>
                storage.Configure<Serializer>(
                    (options, serializer) =>
                    {
                        options.Invariant = "Npgsql";
                        options.ConnectionString = database;

                        // The default, JSON, would lose the value of a renamed property.
                        options.GrainStorageSerializer = new OrleansGrainStorageSerializer(
                            serializer
                        );
                    }
                )
        );
    }
    else
    {
        // This cluster ends with its primary silo, and any silo that stops loses orders.
        var primary = new IPEndPoint(IPAddress.Loopback, settings.GetValue("Silo:Primary", 11_111));
        silo.UseLocalhostClustering(port, gateway, primary);
        silo.AddMemoryGrainStorage(Names.Orders);
    }

    silo.AddOrleansMl(ml =>
    {
        ml.ConnectionString = settings.GetConnectionString("ml");
        ml.MapUser = user =>
            user.IsInRole(Names.Staff) ? new OrleansMlUser(user.Identity!.Name!, "admin") : null;
    });
});
builder.Services.AddModel(Names.Model, order => order.Late, LateOrders.Options);
builder.Services.AddRecommender(
    Names.Recommender,
    purchase => purchase.Customer,
    purchase => purchase.Sku,
    services => services.GetRequiredService<ShopDb>().Purchases.AsNoTracking()
);

builder.Services.AddSqlite<ShopDb>("Data Source=shop.db");
builder.Services.AddAuthentication().AddCookie();
builder
    .Services.AddAuthorizationBuilder()
    .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());

await using var app = builder.Build();
app.MapOrleansMl("/ml");
app.MapOrleansMlConsole();
app.MapOrleansMlHealth();

// Stands in for the shop's real sign-in.
if (app.Environment.IsDevelopment())
    app.MapGet(
            "/Account/Login",
            (HttpContext context, string name = "ada", string role = "customer") =>
                context.SignInAsync(
                    new ClaimsPrincipal(
                        new ClaimsIdentity(
                            [new(ClaimTypes.Name, name), new(ClaimTypes.Role, role)],
                            "Cookies"
                        )
                    )
                )
        )
        .AllowAnonymous();

app.MapStaff();

app.MapPut(
    "/orders/{id}",
    (int id, Order order, IGrainFactory grains) =>
        grains.GetGrain<IOrderGrain>(id).PlaceAsync(order)
);
app.MapPost(
    "/orders/{id}/delivery",
    (int id, bool late, IGrainFactory grains) => grains.GetGrain<IOrderGrain>(id).DeliverAsync(late)
);
app.MapGet(
    "/orders/{id}/activation",
    (int id, IGrainFactory grains) => grains.GetGrain<IOrderGrain>(id).LocateAsync()
);

var purchases = app.Services.GetRequiredService<ITopic<Purchase>>();
var nextItems = app.Services.GetRequiredService<IRecommender<string, string>>();

// Once the topic has acknowledged a purchase, it counts in the customer's next list on every silo.
app.MapPost(
    "/customers/{customer}/purchases/{sku}",
    (string customer, string sku) => purchases.PublishAsync(new(customer, sku, DateTime.UtcNow))
);
app.MapGet(
    "/customers/{customer}/recommendations",
    (string customer) => nextItems.RecommendAsync(customer)
);
app.MapGet("/items/{sku}/similar", (string sku) => nextItems.FindSimilarAsync(sku));

// The load balancer sends orders only to silos whose models serve.
var isReady = false;
app.MapGet("/ready", () => Results.StatusCode(isReady ? 200 : 503)).AllowAnonymous();

await using (var scope = app.Services.CreateAsyncScope())
    await scope.ServiceProvider.GetRequiredService<ShopDb>().SeedAsync();

await app.StartAsync();
await app.Services.GetRequiredService<IPredictor<Order, bool>>().WaitUntilReadyAsync();
await nextItems.WaitUntilReadyAsync();
isReady = true;
await app.WaitForShutdownAsync();
