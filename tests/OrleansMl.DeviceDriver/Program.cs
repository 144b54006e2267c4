// Drives the .NET SDK with one JSON command per line: see docs/reference/device-conformance.md.
// With the arguments `backend PORT`, it is the kit's backend for the silo with that Orleans gateway port instead.
using System.Globalization;
using System.Text.Json;
using OrleansMl.DeviceDriver;

if (args is ["backend", var port])
{
    await RelayBackend.RunAsync(int.Parse(port, CultureInfo.InvariantCulture));
    return;
}

Dictionary<string, PhoneApp> apps = [];
while (await Console.In.ReadLineAsync() is { } line)
{
    var call = ExecuteAsync(
        JsonSerializer.Deserialize<DriverRequest>(line, JsonSerializerOptions.Web)!
    );
    await ((Task)call).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    object response = call.Exception?.InnerException is { } error
        ? new { Error = $"{error.GetType().Name}: {error.Message}" }
        : new { Result = await call };
    Console.WriteLine(JsonSerializer.Serialize(response, JsonSerializerOptions.Web));
}

async Task<object?> ExecuteAsync(DriverRequest request)
{
    if (request.Command is not ("open" or "close"))
        return await apps[request.Device].ExecuteAsync(request);

    if (apps.Remove(request.Device, out var closed))
        closed.Dispose();
    if (request.Command is "open")
        apps[request.Device] = new PhoneApp(request);
    return null;
}
