using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace OrleansMl.Cases.Tests.Serving;

/// <summary>Tests inference errors over the silo's real sockets.</summary>
public sealed class ProtocolErrorTests(CasesSilo silo)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_40_MiB_request_gets_an_error_that_states_the_limit()
    {
        using var client = new TcpClient();
        await client.ConnectAsync(silo.Address.Host, silo.Address.Port, Token);
        var stream = client.GetStream();

        await stream.WriteAsync(
            Encoding.ASCII.GetBytes(
                $"POST /v2/models/any/infer HTTP/1.1\r\nHost: {silo.Address.Authority}\r\nConnection: close\r\nContent-Length: {40 << 20}\r\n\r\n"
            ),
            Token
        );
        await stream.WriteAsync(new byte[40 << 20], Token);
        var answer = await new StreamReader(stream).ReadToEndAsync(Token);

        Assert.StartsWith("HTTP/1.1 413 ", answer, StringComparison.Ordinal);
        Assert.Contains("33554432 bytes", answer, StringComparison.Ordinal);
        Assert.Contains("Gateway:MaxInferenceBytes", answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Strings_that_are_not_UTF8_are_rejected_in_JSON_and_accepted_in_binary()
    {
        (await silo.Oml("model", "import", "latin-1", CasesSilo.File("onnx/latin-1.onnx"))).Done();
        var request = JsonNode.Parse(
            await File.ReadAllTextAsync(CasesSilo.File("onnx/latin-1.request.json"), Token)
        )!;

        var (status, text) = await InferAsync("latin-1", request);
        request["parameters"] = new JsonObject { ["binary_data_output"] = true };
        var (again, bytes) = await InferAsync("latin-1", request);

        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.Contains("output 'city'", Error(text), StringComparison.Ordinal);
        Assert.Contains("binary_data_output", Error(text), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.OK, again);
        Assert.True(bytes.AsSpan().IndexOf(Encoding.Latin1.GetBytes("Z\u00fcrich")) > 0);
    }

    [Fact]
    public async Task A_null_for_a_non_nullable_input_is_reported_with_its_position()
    {
        (
            await silo.Oml("model", "import", "rows-null", CasesSilo.File("onnx/rows-alone.onnx"))
        ).Done();

        var (status, text) = await InferAsync(
            "rows-null",
            JsonNode.Parse(
                await File.ReadAllTextAsync(
                    CasesSilo.File("onnx/rows-alone.null.request.json"),
                    Token
                )
            )!
        );

        Assert.Equal(HttpStatusCode.BadRequest, status);
        Assert.Contains("input 'x'", Error(text), StringComparison.Ordinal);
        Assert.Contains("null at element 1", Error(text), StringComparison.Ordinal);
    }

    [Fact]
    public async Task JSON_numbers_are_parsed_as_the_models_datatype()
    {
        (
            await silo.Oml("model", "import", "rows-typed", CasesSilo.File("onnx/rows-alone.onnx"))
        ).Done();

        var answers = new List<string>();
        foreach (var datatype in new[] { "FP32", "FP64" })
        {
            var (status, text) = await InferAsync(
                "rows-typed",
                JsonNode.Parse(
                    $$"""{"inputs":[{"name":"x","shape":[1,3],"datatype":"{{datatype}}","data":[0.1,0.2,0.7]}]}"""
                )!
            );
            Assert.Equal(HttpStatusCode.OK, status);
            answers.Add(Encoding.UTF8.GetString(text));
        }

        Assert.Equal(answers[0], answers[1]);
    }

    private async Task<(HttpStatusCode Status, byte[] Body)> InferAsync(
        string model,
        JsonNode request
    )
    {
        using var answer = await silo.Http.PostAsync(
            $"/v2/models/{model}/infer",
            new StringContent(request.ToJsonString(), Encoding.UTF8, "application/json"),
            Token
        );
        return (answer.StatusCode, await answer.Content.ReadAsByteArrayAsync(Token));
    }

    private static string Error(byte[] body) =>
        JsonSerializer.Deserialize<JsonElement>(body).GetProperty("error").GetString()!;
}
