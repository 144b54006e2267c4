using System.Net.Sockets;
using System.Text;

namespace OrleansMl.Gateway.Tests.Operations;

/// <summary>Tests clients that read the response only after sending the entire body.</summary>
public sealed class UnreadBodyDrainTests(GatewayCluster cluster)
{
    // More than the two sockets and the server's buffers hold.
    private const int Bytes = 24 << 20;

    [Theory]
    [InlineData("/v2/models/any/infer", "Gateway:MaxInferenceBytes", false)]
    [InlineData("/v2/models/any/infer", "Gateway:MaxInferenceBytes", true)]
    [InlineData("/api/v1/keys", "Gateway:MaxBodyBytes", false)]
    [InlineData("/api/v1/keys", "Gateway:MaxBodyBytes", true)]
    public async Task An_oversized_request_gets_an_error_that_states_the_limit(
        string path,
        string option,
        bool isChunked
    )
    {
        await using var gateway = await TestGateway.StartAsync(cluster, options =>
            options.MaxInferenceBytes = options.MaxBodyBytes = 1 << 20
        );
        var cancel = TestContext.Current.CancellationToken;
        using var client = new TcpClient();
        var address = gateway.Http.BaseAddress!;
        await client.ConnectAsync(address.Host, address.Port, cancel);
        var stream = client.GetStream();

        await stream.WriteAsync(
            Encoding.ASCII.GetBytes(
                $"POST {path} HTTP/1.1\r\nHost: {address.Authority}\r\nContent-Type: application/json\r\nConnection: close\r\n"
                    + (
                        isChunked
                            ? $"Transfer-Encoding: chunked\r\n\r\n{Bytes:x}\r\n"
                            : $"Content-Length: {Bytes}\r\n\r\n"
                    )
            ),
            cancel
        );
        await stream.WriteAsync(new byte[Bytes], cancel);
        if (isChunked)
            await stream.WriteAsync("\r\n0\r\n\r\n"u8.ToArray(), cancel);
        using var reader = new StreamReader(stream);
        var answer = await reader.ReadToEndAsync(cancel);

        Assert.StartsWith("HTTP/1.1 413 ", answer, StringComparison.Ordinal);
        Assert.Contains(option, answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_connection_continues_after_a_rejected_body()
    {
        await using var gateway = await TestGateway.StartAsync(cluster, options =>
            options.MaxBodyBytes = 1000
        );

        for (var i = 0; i < 3; i++)
            await gateway.RejectedAsync(
                HttpMethod.Post,
                "/api/v1/keys",
                new ByteArrayContent(new byte[1 << 20]),
                413,
                "body_too_large"
            );
    }
}
