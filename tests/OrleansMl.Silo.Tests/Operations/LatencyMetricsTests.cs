using System.Diagnostics;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using OrleansMl.Engines.Onnx.Tests.Serving;
using OrleansMl.Silo.Tests.Serving;

namespace OrleansMl.Silo.Tests.Operations;

/// <summary>Compares a silo's latency metrics with its callers' measurements.</summary>
public sealed class LatencyMetricsTests
{
    private const string Model = "layers";
    private const int Width = 256;
    private const int Calls = 300;

    [Fact]
    public async Task Percentiles_lie_between_the_models_own_time_and_what_callers_measured()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var silo = await InProcessSilo.StartAsync([], cancellationToken, []);
        using var http = new HttpClient { BaseAddress = silo.Http };
        await ImportAsync(http, cancellationToken);
        var measured = new List<double>();
        var random = new Random(1);

        for (var i = 0; i < Calls; i++)
        {
            // From a tenth of the longest to the longest, most of them short.
            var rows = (int)(80 * Math.Pow(10, random.NextDouble()));
            var started = Stopwatch.GetTimestamp();
            using var answer = await CallAsync(http, rows, cancellationToken);
            measured.Add(Stopwatch.GetElapsedTime(started).TotalSeconds);
            Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
        }
        using (var wrong = await CallAsync(http, 1, cancellationToken, input: "z"))
            Assert.Equal(HttpStatusCode.BadRequest, wrong.StatusCode);

        const string metric = "oml_gateway_inference_duration_seconds";
        // A call counts once its answer is sent: its caller may be back sooner.
        MetricsPage page;
        do page = await MetricsPage.ReadAsync(silo.Http, cancellationToken);
        while (page.Sum($"{metric}_count", ("model", Model)) <= Calls);
        measured.Sort();
        // Silos of other tests in this process count into the same page.
        (string, string)[] successes = [("model", Model), ("outcome", "success")];
        Assert.Equal(Calls, page.Sum($"{metric}_count", successes));
        Assert.Equal(1, page.Sum($"{metric}_count", ("model", Model), ("outcome", "invalid")));
        foreach (var part in new[] { 0.5, 0.99 })
        {
            // Under any load, model time ≤ gateway time ≤ caller time. Buckets are 10% wide.
            var told = page.Quantile(part, metric, successes);
            var run = page.Quantile(part, "oml_predictor_duration_seconds");
            Assert.InRange(told, run / 1.11, measured[(int)Math.Ceiling(part * Calls) - 1] * 1.11);
        }
    }

    // A model whose time grows with the rows: four layers of the same weights.
    private static async Task ImportAsync(HttpClient http, CancellationToken cancellationToken)
    {
        var weights = new float[Width * Width];
        Array.Fill(weights, 1f / Width);
        string[] steps = ["x", "a", "b", "c", "y"];
        var model = OnnxBytes.Model(
            OnnxBytes.Graph([
                .. steps
                    .Zip(steps.Skip(1))
                    .Select(step => OnnxBytes.Node("MatMul", [step.First, "w"], [step.Second])),
                OnnxBytes.Constant("w", OnnxBytes.Float, [Width, Width], OnnxBytes.Raw(weights)),
                OnnxBytes.Input("x", OnnxBytes.Float, "rows", Width),
                OnnxBytes.Output("y", OnnxBytes.Float, "rows", Width),
            ])
        );
        using var answer = await http.PostAsync(
            new Uri($"api/v1/models/{Model}/import", UriKind.Relative),
            Binary(model),
            cancellationToken
        );
        Assert.Equal(HttpStatusCode.Created, answer.StatusCode);
    }

    private static Task<HttpResponseMessage> CallAsync(
        HttpClient http,
        int rows,
        CancellationToken cancellationToken,
        string input = "x"
    )
    {
        var size = rows * Width * sizeof(float);
        var head = Encoding.UTF8.GetBytes(
            $$$"""{"inputs":[{"name":"{{{input}}}","datatype":"FP32","shape":[{{{rows}}},{{{Width}}}],"parameters":{"binary_data_size":{{{size}}}}}],"parameters":{"binary_data_output":true}}"""
        );
        var body = Binary([.. head, .. new byte[size]]);
        body.Headers.Add("Inference-Header-Content-Length", $"{head.Length}");
        return http.PostAsync(
            new Uri($"v2/models/{Model}/infer", UriKind.Relative),
            body,
            cancellationToken
        );
    }

    private static ByteArrayContent Binary(byte[] bytes)
    {
        var content = new ByteArrayContent(bytes);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
        return content;
    }
}
