using System.Buffers.Binary;
using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Routing;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Traffic;

namespace OrleansMl.Data.Tests.Datasets.Scoring;

/// <summary>A model whose outputs are simple functions of each row.</summary>
internal sealed class RowModel : IVersionPredictor, IModelSource
{
    public RowModel() =>
        Models = new ModelPredictor(
            new ModelRoutes(
                this,
                Microsoft.Extensions.Options.Options.Create(new RoutingOptions()),
                TimeProvider.System,
                NullLogger<ModelRoutes>.Instance
            ),
            this,
            NoTraffic(),
            []
        );

    public ModelPredictor Models { get; }

    private static TrafficRouter NoTraffic() =>
        new(
            new TrafficCounters(),
            new ShadowQueue(Microsoft.Extensions.Options.Options.Create(new TrafficOptions())),
            new TrafficRandom(1),
            new(
                new(
                    TimeProvider.System,
                    Microsoft.Extensions.Options.Options.Create(new ClusterTokenOptions())
                )
            ),
            TimeProvider.System
        );

    public List<int> Batches { get; } = [];

    public long? Rejected { get; set; }

    public static (float Score, string Label) Answer(float x, long n, string t) =>
        (x * 2 + n / 1000f, $"{t} of {n}");

    public ValueTask<InferenceResponse> PredictAsync(
        ModelVersionId version,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        var x = MemoryMarshal.Cast<byte, float>(request.Inputs[0].Data.Span).ToArray();
        var n = MemoryMarshal.Cast<byte, long>(request.Inputs[1].Data.Span).ToArray();
        var t = Texts(request.Inputs[2].Data.Span);
        if (Rejected is { } rejected && n.Contains(rejected))
            throw new InvalidInputException($"{rejected} is too much.");
        Batches.Add(x.Length);
        var answers = x.Select((value, i) => Answer(value, n[i], t[i])).ToArray();
        return new(
            new InferenceResponse
            {
                Model = version.Name,
                Version = version.Version,
                Outputs =
                [
                    Output("score", "FP32", answers.Select(a => a.Score), x.Length),
                    Output(
                        "both",
                        "FP32",
                        answers.SelectMany(a => new[] { a.Score, -a.Score }),
                        x.Length,
                        2
                    ),
                    new InferenceTensor
                    {
                        Name = "label",
                        Datatype = "BYTES",
                        Shape = [x.Length],
                        Data = answers.SelectMany(a => Bytes(a.Label)).ToArray(),
                    },
                    Output("big", "BOOL", answers.Select(a => a.Score > 50), x.Length, 1),
                    Output("index", "INT32", n.Select(value => (int)value), x.Length),
                ],
            }
        );
    }

    public ValueTask LoadAsync(ModelVersionId version, CancellationToken cancellationToken) =>
        ValueTask.CompletedTask;

    public Task<ModelSnapshot?> FindAsync(string model, CancellationToken cancellationToken) =>
        Task.FromResult<ModelSnapshot?>(
            new ModelSnapshot
            {
                Name = model,
                LatestVersion = 1,
                Aliases = new Dictionary<string, int>(),
            }
        );

    public Task<ServingPolicySnapshot> GetPolicyAsync(
        string model,
        CancellationToken cancellationToken
    ) =>
        Task.FromResult(
            new ServingPolicySnapshot
            {
                Model = model,
                Revision = 0,
                Policy = ServingPolicy.Default,
            }
        );

    public Task<TrafficRouting?> GetTrafficAsync(
        string model,
        CancellationToken cancellationToken
    ) => Task.FromResult<TrafficRouting?>(null);

    public Task<ModelVersionSnapshot?> FindVersionAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => Task.FromResult<ModelVersionSnapshot?>(null);

    private static InferenceTensor Output<T>(
        string name,
        string datatype,
        IEnumerable<T> values,
        params long[] shape
    )
        where T : unmanaged =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = shape,
            Data = MemoryMarshal.AsBytes<T>(values.ToArray()).ToArray(),
        };

    private static byte[] Bytes(string text)
    {
        var bytes = new byte[4 + Encoding.UTF8.GetByteCount(text)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, bytes.Length - 4);
        Encoding.UTF8.GetBytes(text, bytes.AsSpan(4));
        return bytes;
    }

    private static List<string> Texts(ReadOnlySpan<byte> data)
    {
        List<string> texts = [];
        while (data.Length > 0)
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(data);
            texts.Add(Encoding.UTF8.GetString(data.Slice(4, length)));
            data = data[(4 + length)..];
        }
        return texts;
    }
}
