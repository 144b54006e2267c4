using System.Net;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.EntityFrameworkCore;
using OrleansMl.Client.Typed;
using OrleansMl.Hosting;
using Shop;

var builder = WebApplication.CreateBuilder(args);
var settings = builder.Configuration;

builder.UseOrleans(silo =>
{
    silo.UseLocalhostClustering(
        settings.GetValue("Silo:Port", 11_111),
        settings.GetValue("Silo:Gateway", 30_000),
        new IPEndPoint(IPAddress.Loopback, settings.GetValue("Silo:Primary", 11_111))
    );
    silo.AddMemoryStreams(Names.Streams).AddMemoryGrainStorage("PubSubStore");
    silo.AddOrleansMl(ml =>
    {
        ml.ConnectionString = settings.GetConnectionString("ml");
        ml.MapUser = user =>
            user.IsInRole(Names.Staff) ? new OrleansMlUser(user.Identity!.Name!, "admin") : null;
    });
});
builder.Services.AddPredictor(Names.Model, (Order order) => order.Late);
builder.Services.AddTopic<Order>(Names.Deliveries);

builder.Services.AddSqlite<ShopDb>("Data Source=shop.db");
builder.Services.AddAuthentication().AddCookie();
builder
    .Services.AddAuthorizationBuilder()
    .SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());

var app = builder.Build();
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

app.MapPost(
        "/train",
        async (OrleansMlContext ml, ShopDb db, ITopic<Order> deliveries) =>
        {
            await db.SeedAsync();
            var late = await ml.TrainAsync(
                db.Orders.AsNoTracking(),
                order => order.Late,
                Names.Model,
                new() { Kind = ModelKind.Linear }
            );
            await ml.LearnOnlineAsync(
                deliveries,
                order => order.Late,
                Names.Model,
                new() { VersionEvery = 20 }
            );
            return late.Notes;
        }
    )
    .RequireAuthorization(policy => policy.RequireRole(Names.Staff));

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
app.Run();
