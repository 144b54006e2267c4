using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json.Serialization;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Configuration.Features;
using static OrleansMl.Core.Training.Tasks.Recommendations.RecommendationPlan;

namespace OrleansMl.Core.Training.Tasks.Recommendations;

/// <summary>Turns each row's history into the inputs of a <see cref="RecommenderGraph"/>, and filters the graph's best items.</summary>
/// <param name="Repeats">Whether a list includes the user's own items, unless the request says otherwise.</param>
internal sealed record RecommendationCodec(
    string Output,
    bool HasIntegerItems,
    bool Repeats,
    bool HasSeenInput
) : TaskCodec
{
    /// <summary>See <see cref="RecommenderFit.HasRejections"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? HasRejections { get; init; }

    /// <summary>Few hidden items rank high, so a first run asks for only this many more than the request does.</summary>
    private const int FirstMargin = 16;

    /// <summary>No item has an empty ID, so this one keeps the graph's inputs from being empty.</summary>
    private const string UnknownItem = "";

    private static readonly string[] GraphOutputs =
    [
        .. RecommenderGraph.Signature.Outputs.Select(output => output.Name),
    ];

    public override ModelSignature DescribeGraph() => RecommenderGraph.Signature;

    public override IReadOnlyList<TensorSignature> DescribeScores() =>
        [
            RecommenderGraph.Signature.Outputs.First(output =>
                output.Name == RecommenderGraph.BestScores
            ),
        ];

    public override ModelSignature DescribeCalls() =>
        new()
        {
            Inputs =
            [
                Json(HistoryInput),
                .. HasSeenInput ? [Json(SeenInput)] : Array.Empty<TensorSignature>(),
                Option(TopInput, "INT64") with
                {
                    AllowsMissing = true,
                },
                Json(ExcludeInput) with
                {
                    Optional = true,
                },
                Json(CandidatesInput) with
                {
                    Optional = true,
                },
                Option(RepeatsInput, "BOOL"),
            ],
            Outputs =
            [
                new()
                {
                    Name = Output,
                    Datatype = "BYTES",
                    Shape = [-1],
                },
                new()
                {
                    Name = EventsOutput(Output),
                    Datatype = "INT64",
                    Shape = [-1],
                    Auxiliary = true,
                },
            ],
            Objective = TaskRegistry.Get(FeatureType.Recommendation).Key,
        };

    public override InferenceTensor[] Run(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<TensorSignature> outputs,
        Func<InferenceTensor[], string[], InferenceTensor[]> run
    )
    {
        var lists = ReadRequests(inputs).Select(request => Recommend(request, run)).ToList();
        return [.. outputs.Select(output => ToTensor(output.Name))];

        InferenceTensor ToTensor(string name) =>
            name == Output
                ? Tensor(
                    name,
                    "BYTES",
                    lists.Count,
                    TensorValues.OfBytes(
                        lists.ConvertAll(list => ItemLists.Write(list.Items, HasIntegerItems))
                    )
                )
            : name == EventsOutput(Output)
                ? Numbers(name, "INT64", lists.Select(list => list.Events))
            : Numbers(name, "FP32", lists.SelectMany(list => list.Items, (_, item) => item.Score));
    }

    private IEnumerable<Request> ReadRequests(IReadOnlyList<InferenceTensor> inputs)
    {
        var histories = Texts(HistoryInput)!;
        var seen = Texts(SeenInput);
        var excluded = Texts(ExcludeInput);
        var candidates = Texts(CandidatesInput);
        var tops = Find(TopInput);
        var repeats = Find(RepeatsInput);
        for (var row = 0; row < histories.Count; row++)
        {
            var events = ItemLists.ReadEvents(histories[row].Span, HistoryInput);
            HashSet<string> hidden =
            [
                .. Histories.FindRejected(
                    events,
                    seen is not null && (HasRejections ?? !Repeats)
                        ? ItemLists.ReadEvents(seen[row].Span, SeenInput)
                        : []
                ),
            ];
            if (hidden.Count > 0)
                events.RemoveAll(each => hidden.Contains(each.Item));
            var history = Histories.Summarize(
                CollectionsMarshal.AsSpan(events),
                StringComparer.Ordinal
            );
            if (excluded is not null)
                hidden.UnionWith(ItemLists.ReadIds(excluded[row].Span, ExcludeInput));
            if (!(repeats is null ? Repeats : repeats.Data.Span[row] != 0))
                hidden.UnionWith(history.Select(each => each.Item));

            string[]? only = candidates?[row] is { IsEmpty: false } text
                ?
                [
                    .. ItemLists
                        .ReadIds(text.Span, CandidatesInput)
                        .Except(hidden, StringComparer.Ordinal),
                ]
                : null;
            yield return new(
                history,
                hidden,
                only,
                ReadTop(tops, row) ?? only?.Length ?? DefaultTop
            );
        }

        InferenceTensor? Find(string name) => inputs.FirstOrDefault(input => input.Name == name);

        IReadOnlyList<ReadOnlyMemory<byte>>? Texts(string name) =>
            Find(name) is { } input ? TensorValues.Elements(input) : null;
    }

    private static int? ReadTop(InferenceTensor? tops, int row) =>
        (tops is null ? long.MinValue : MemoryMarshal.Cast<byte, long>(tops.Data.Span)[row]) switch
        {
            long.MinValue => null,
            >= 1 and <= MaxTop and var top => (int)top,
            var other => throw new InvalidInputException(
                $"the input '{TopInput}': expected 1 to {MaxTop:N0}, got {other}."
            ),
        };

    private static (List<(string Item, float Score)> Items, long Events) Recommend(
        Request request,
        Func<InferenceTensor[], string[], InferenceTensor[]> run
    )
    {
        if (request.Candidates is { } candidates)
        {
            var scored = Score(request, top: 1, run);
            var ranked = candidates.Zip(scored.Candidates).OrderByDescending(item => item.Second);
            return ([.. ranked.Take(request.Top)], scored.Events);
        }

        var margin = Math.Min(FirstMargin, request.Hidden.Count);
        while (true)
        {
            var scored = Score(request, request.Top + margin, run);
            var items = scored
                .Best.Where(item =>
                    item.Score > RecommenderGraph.NoScore && !request.Hidden.Contains(item.Item)
                )
                .Take(request.Top)
                .ToList();
            if (items.Count == request.Top || margin == request.Hidden.Count)
                return (items, scored.Events);
            margin = request.Hidden.Count;
        }
    }

    private static (
        IEnumerable<(string Item, float Score)> Best,
        float[] Candidates,
        long Events
    ) Score(Request request, int top, Func<InferenceTensor[], string[], InferenceTensor[]> run)
    {
        var history = request.History.DefaultIfEmpty(new(UnknownItem, Age: 0, Events: 1)).ToList();
        string[] candidates = request.Candidates is [_, ..] given ? given : [UnknownItem];
        var outputs = run(
            [
                Tensor(
                    RecommenderGraph.Items,
                    "BYTES",
                    history.Count,
                    TensorValues.OfTexts(history.Select(item => item.Item))
                ),
                Numbers(RecommenderGraph.Ages, "FP32", history.Select(item => (float)item.Age)),
                Numbers(
                    RecommenderGraph.Counts,
                    "FP32",
                    history.Select(item => (float)item.Events)
                ),
                Tensor(
                    RecommenderGraph.Candidates,
                    "BYTES",
                    candidates.Length,
                    TensorValues.OfTexts(candidates)
                ),
                Numbers<long>(RecommenderGraph.Top, "INT64", [top]),
            ],
            GraphOutputs
        );
        var best = TensorValues.Elements(outputs[0]).Select(id => Encoding.UTF8.GetString(id.Span));
        return (best.Zip(Floats(outputs[1])), Floats(outputs[2]), (long)Floats(outputs[3])[0]);

        static float[] Floats(InferenceTensor tensor) =>
            MemoryMarshal.Cast<byte, float>(tensor.Data.Span).ToArray();
    }

    private static InferenceTensor Numbers<T>(string name, string datatype, IEnumerable<T> values)
        where T : struct
    {
        T[] array = [.. values];
        return Tensor(
            name,
            datatype,
            array.Length,
            MemoryMarshal.AsBytes(array.AsSpan()).ToArray()
        );
    }

    private static InferenceTensor Tensor(string name, string datatype, long length, byte[] data) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [length],
            Data = data,
        };

    private static TensorSignature Json(string name) =>
        new()
        {
            Name = name,
            Datatype = "BYTES",
            Shape = [-1, 1],
            Kind = ColumnKind.Text,
            AllowsMissing = true,
        };

    private static TensorSignature Option(string name, string datatype) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [-1, 1],
            Optional = true,
        };

    /// <param name="Candidates">The only items to choose from, without the hidden ones; null for all items.</param>
    private sealed record Request(
        IReadOnlyList<HistoryItem<string>> History,
        HashSet<string> Hidden,
        string[]? Candidates,
        int Top
    );
}
