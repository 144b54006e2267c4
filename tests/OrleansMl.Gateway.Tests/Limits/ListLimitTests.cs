using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.AspNetCore.Server;
using Grpc.Core;
using OrleansMl.Gateway.Tests.Operations;
using OrleansMl.Gateway.Tests.Serving.Grpc;

namespace OrleansMl.Gateway.Tests.Limits;

public sealed class ListLimitTests(GatewayCluster cluster)
{
    private const string Model = "long-lists";
    private const int TooMany = 200_001;
    private const string Rejection = "the list is too long; expected at most";

    private static readonly string LongList = $"[{string.Join(',', new int[TooMany])}]";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Takes the lists from the running gateway, so that a new method or field needs no change here.</summary>
    [Fact]
    public async Task Every_list_of_every_grpc_method_is_rejected_before_it_is_parsed()
    {
        await using var world = await GrpcWorld.StartAsync(cluster);
        var bytes = Marshallers.Create<byte[]>(message => message, message => message);
        List<string> wrong = [];
        var lists = 0;

        foreach (var route in world.Gateway.Services.AllRoutes())
        {
            if (route.Metadata.GetMetadata<GrpcMethodMetadata>()?.Method is not { } method)
                continue;

            var type = method.GetType().GenericTypeArguments[0];
            foreach (
                var (name, message) in FindLists(
                    ((IMessage)Activator.CreateInstance(type)!).Descriptor
                )
            )
            {
                lists++;
                using var call = world
                    .Channel.CreateCallInvoker()
                    .AsyncServerStreamingCall(
                        new Method<byte[], byte[]>(
                            MethodType.ServerStreaming,
                            method.ServiceName,
                            method.Name,
                            bytes,
                            bytes
                        ),
                        host: null,
                        new(cancellationToken: Token),
                        message
                    );
                var error = await Record.ExceptionAsync(() => call.ResponseStream.MoveNext(Token));
                if (
                    error is not RpcException { StatusCode: StatusCode.InvalidArgument } rejected
                    || !rejected.Status.Detail.Contains(
                        "too long; expected at most",
                        StringComparison.Ordinal
                    )
                )
                    wrong.Add($"{method.FullName} {name}: {error?.Message}");
            }
        }

        Assert.True(lists > 15, $"{lists}");
        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
    }

    [Theory]
    [InlineData("predict", """{"instances":[*]}""")]
    [InlineData("invocations", """{"inputs":[*]}""")]
    public async Task A_tensor_may_be_longer_than_a_list(string route, string body)
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        GrpcWorld.AddEcho(cluster, $"{Model}-{route}", "FP32", shape: [-1, -1]);

        var response = await gateway.SendAsync<JsonNode>(
            HttpMethod.Post,
            $"/api/v1/models/{Model}-{route}/{route}",
            TestGateway.Json(body.Replace("*", LongList, StringComparison.Ordinal))
        );

        Assert.Single(response["predictions"]!.AsArray());
    }

    [Theory]
    [InlineData("a\n", "1\n", "rows")]
    [InlineData("", "a,", "columns")]
    public async Task The_rows_and_columns_of_a_csv_body_are_lists(
        string start,
        string item,
        string name
    )
    {
        await using var gateway = await TestGateway.StartAsync(cluster);
        GrpcWorld.AddEcho(cluster, $"{Model}-{name}", "FP32");

        var error = await gateway.RejectedAsync(
            HttpMethod.Post,
            $"/api/v1/models/{Model}-{name}/invocations",
            new StringContent(
                start + string.Concat(Enumerable.Repeat(item, TooMany)),
                Encoding.UTF8,
                "text/csv"
            ),
            400,
            "invalid_request"
        );

        Assert.StartsWith($"{name}: {Rejection}", error.Error);
    }

    /// <summary>Returns a message for each list of a type, in which that list is too long. A tensor's numbers have no limit.</summary>
    private static IEnumerable<(string Name, byte[] Message)> FindLists(MessageDescriptor type)
    {
        var isTensor = type.Name == "InferTensorContents";
        foreach (var field in type.Fields.InFieldNumberOrder())
        {
            var isNumber =
                field.FieldType is not (FieldType.Message or FieldType.String or FieldType.Bytes);
            if (field.IsRepeated && isNumber && !isTensor)
                yield return (field.Name, Write(field, new byte[TooMany], times: 1));
            if (field.IsRepeated && !isNumber)
                yield return (field.Name, Write(field, [], isTensor ? 10 * TooMany : TooMany));
            if (field.FieldType is not FieldType.Message)
                continue;

            foreach (var (name, inner) in FindLists(field.MessageType))
                yield return ($"{field.Name}.{name}", Write(field, inner, times: 1));
        }
    }

    private static byte[] Write(FieldDescriptor field, byte[] value, int times)
    {
        using var message = new MemoryStream();
        using (var output = new CodedOutputStream(message))
        {
            var bytes = ByteString.CopyFrom(value);
            for (var i = 0; i < times; i++)
            {
                output.WriteTag(field.FieldNumber, WireFormat.WireType.LengthDelimited);
                output.WriteBytes(bytes);
            }
        }

        return message.ToArray();
    }
}
