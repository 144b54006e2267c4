using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansMl.Client;
using OrleansMl.Client.Federated;
using OrleansMl.Client.Trust;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.DeviceDriver;

/// <summary>The routes of examples/federated-backend in an Orleans client, so that direct and relayed phones share one silo.</summary>
internal static class RelayBackend
{
    /// <summary>Prints its address, and serves until the standard input ends.</summary>
    public static async Task RunAsync(int gatewayPort)
    {
        using var cluster = new OrleansMlClient(
            new OrleansMlClientOptions
            {
                Endpoints = [new Uri(Environment.GetEnvironmentVariable("OML_URL")!)],
                ApiKey = Environment.GetEnvironmentVariable("OML_API_KEY"),
            }
        );
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.UseOrleansClient(client =>
            client.UseLocalhostClustering(gatewayPort, "oml", "oml").UseOrleansMlToken(cluster)
        );

        await using var app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        app.Map("/fl/v1/{**path}", RelayAsync);
        app.MapDelete("/me", (HttpContext context, CancellationToken stop) =>
            PhoneOf(context).ForgetAsync(stop)
        );

        await app.StartAsync(CancellationToken.None);
        Console.WriteLine(app.Urls.Single());
        await Console.In.ReadToEndAsync(CancellationToken.None);
    }

    private static async Task RelayAsync(HttpContext context)
    {
        var request = context.Request;
        var relayed = new RelayRequest(
            request.Method,
            request.GetEncodedPathAndQuery(),
            name => request.Headers[name],
            request.Body
        );
        var result = await PhoneOf(context).RelayAsync(relayed, context.RequestAborted);

        context.Response.StatusCode = result.Status;
        foreach (var (name, value) in result.Headers)
            context.Response.Headers[name] = value;
        await result.WriteToAsync(context.Response.Body, context.RequestAborted);
    }

    private static IFederatedClientGrain PhoneOf(HttpContext context) =>
        context
            .RequestServices.GetRequiredService<IGrainFactory>()
            .GetGrain<IFederatedClientGrain>($"{context.Request.Headers["Phone-Id"]}");
}
