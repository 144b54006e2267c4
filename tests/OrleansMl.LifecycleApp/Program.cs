// The application that `scripts/soak lifecycle` deploys. It reads one JSON command per line, and writes one JSON response per line.
// Its arguments are the model's name, the ModelKind and the silos' URLs.
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;
using OrleansMl.LifecycleApp;

using var client = new OrleansMlClient(
    new OrleansMlClientOptions
    {
        Endpoints = [.. args[2..].Select(url => new Uri(url))],
        ApiKey = Environment.GetEnvironmentVariable("OML_API_KEY"),
    }
);
var ml = OrleansMlContext.OverHttp(client);
var model = args[0];
var kind = Enum.Parse<ModelKind>(args[1]);

// In the order of RELEASES in typed.py.
Func<Command, CancellationToken, Task<object>>[] releases =
[
    new Release<Parcel>(ml, model, kind, row => row.Price).RunAsync,
    new Release<RenamedParcel>(ml, model, kind, row => row.Price).RunAsync,
    new Release<ExtendedParcel>(ml, model, kind, row => row.Price).RunAsync,
    new Release<ReducedParcel>(ml, model, kind, row => row.Price).RunAsync,
];

while (await Console.In.ReadLineAsync() is { } line)
{
    var command = JsonSerializer.Deserialize<Command>(line, JsonSerializerOptions.Web)!;
    object response;
    try
    {
        response = await releases[command.Release](command, CancellationToken.None);
    }
    catch (Exception error) when (error is OrleansMlException or InvalidInputException)
    {
        response = new { Error = $"{error.GetType().Name}: {error.Message}" };
    }
    Console.WriteLine(JsonSerializer.Serialize(response, JsonSerializerOptions.Web));
}
