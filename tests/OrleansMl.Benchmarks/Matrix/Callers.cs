using System.Diagnostics;
using System.Net.Http.Headers;
using System.Text.Json;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts.Serving;

namespace OrleansMl.Benchmarks.Matrix;

/// <summary>The interfaces of one silo.</summary>
internal sealed class Callers(MatrixSilo silo, BenchOptions options) : IDisposable
{
    public const string InSilo = "in a silo";
    public const string Grains = "grains";
    public const string Http = "HTTP";
    public const string Json = "HTTP with JSON";
    public const string Grpc = "gRPC";
    public const string PythonClient = "Python";

    private readonly HttpClient _http = new() { BaseAddress = silo.Url };
    private readonly GrpcInferenceClient _grpc = InferenceClient.OverGrpc(
        new OrleansMlClientOptions { Endpoints = [silo.GrpcUrl] }
    );
    private Process? _python;

    /// <summary>The typed API's contexts. That of gRPC offers only predictions.</summary>
    public IEnumerable<(string Name, OrleansMlContext Ml)> Contexts(bool withGrpc = false)
    {
        yield return (InSilo, silo.Ml);
        yield return (Grains, OrleansMlContext.OverGrains(silo.RemoteGrains));
        yield return (Http, OrleansMlContext.OverHttp(silo.Client));
        if (withGrpc)
            yield return (Grpc, new(new GrpcCalls(silo.RemoteGrains, _grpc), loggers: null));
    }

    public IInferenceClient GrpcClient => _grpc;

    /// <param name="bind">Returns the call. It runs once per context, as an application's setup does.</param>
    public IEnumerable<Way> Typed(
        Func<OrleansMlContext, Func<Booking[], Task>> bind,
        bool withGrpc = false
    ) => Contexts(withGrpc).Select(context => Way.Of(context.Name, bind(context.Ml)));

    /// <summary>A request as any language sends it, whose body is already JSON.</summary>
    public Way Send(
        HttpMethod method,
        string path,
        Func<Booking[], object?> body,
        string? token = null
    ) => new(Json, rows =>
        {
            var request = new HttpRequestMessage(method, path);
            if (token is not null)
                request.Headers.Authorization = new("Bearer", token);
            if (body(rows) is { } value)
                request.Content = new ByteArrayContent(JsonSerializer.SerializeToUtf8Bytes(value))
                {
                    Headers = { ContentType = new MediaTypeHeaderValue("application/json") },
                };
            return Task.FromResult<Func<Task>>(() => SendAsync(request));
        });

    /// <param name="statement">Python code, which has the <c>client</c>, the data frame <c>rows</c>, its first <c>row</c> and a new <c>name</c>.</param>
    public Way Python(string statement, Func<Booking[], IEnumerable<string>>? toCsv = null) =>
        new(PythonClient, async rows =>
        {
            var file = silo.Write((toCsv ?? Booking.ToCsv)(rows));
            await TellPythonAsync(
                JsonSerializer.Serialize(new[] { statement, file, silo.NewName("python") })
            );
            return () => TellPythonAsync("");
        });

    public Way Oml(Func<Booking[], string[]> getArguments) => new("oml", rows =>
        {
            var arguments = getArguments(rows);
            return Task.FromResult<Func<Task>>(() =>
                BenchSilo.OmlAsync(silo.Url, apiKey: null, arguments, CancellationToken.None)
            );
        });

    public void Dispose()
    {
        _http.Dispose();
        _grpc.Dispose();
        _python?.Kill();
        _python?.Dispose();
    }

    private async Task SendAsync(HttpRequestMessage request)
    {
        using (request)
        {
            using var response = await _http.SendAsync(request);
            if (!response.IsSuccessStatusCode)
                throw new InvalidOperationException(await response.Content.ReadAsStringAsync());
        }
    }

    private async Task TellPythonAsync(string line)
    {
        _python ??= PythonPeer.Start(options, "matrix_caller.py", [$"{silo.Url}"]);
        await _python.StandardInput.WriteLineAsync(line);
        if (await _python.StandardOutput.ReadLineAsync() is not "" and var error)
            throw new InvalidOperationException($"Python failed: {error}");
    }

    private sealed class GrpcCalls(IGrainFactory grains, IInferenceClient grpc) : GrainCalls(grains)
    {
        public override ValueTask<InferenceResponse> InferAsync(
            string model,
            InferenceRequest request,
            InferenceCallOptions options,
            CancellationToken token
        ) => new(grpc.InferAsync(model, request, options, token));
    }
}
