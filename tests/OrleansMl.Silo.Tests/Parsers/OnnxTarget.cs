using OrleansMl.Contracts;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Explanations.Scores;
using OrleansMl.Core.Graphs;
using OrleansMl.Core.Inference;
using OrleansMl.Core.OnnxFiles;
using OrleansMl.Silo.Tests.Serving.Fuzzing;
using static OrleansMl.Engines.Onnx.Tests.Serving.OnnxBytes;

namespace OrleansMl.Silo.Tests.Parsers;

internal sealed class OnnxTarget(IInferenceEngine engine, IScoreLayerReader scores) : ParserTarget
{
    // ONNX Runtime takes far longer than our readers, so only some files go through a whole import.
    private const double ImportedFraction = 0.1;
    private const int MaxImportedBytes = 4_096;
    private const int MaxSteps = 20_000;
    private const int MaxNesting = 300;

    private static readonly long[] Numbers =
    [
        0,
        1,
        2,
        3,
        7,
        -1,
        int.MaxValue,
        long.MaxValue,
        long.MinValue,
    ];

    public override string Name => "onnx";

    public override byte[] Generate(FuzzRandom random)
    {
        var steps = Math.Min(MaxSteps, Grammar.Count(random));
        var rows = random.Pick<object>(["N", "N", 1, 2]);
        var repeated = random.Chance(0.5) ? random.Next() : (ulong?)null;
        return MlModel(
            Graph([
                Input("t0", Float, rows, 2),
                Constant("w", Float, [2, 2], Raw(1f, 2f, 3f, 4f)),
                Constant(
                    "shape",
                    Engines.Onnx.Tests.Serving.OnnxBytes.Int64,
                    [2],
                    [.. Raw(-1L), .. Raw(2L)]
                ),
                .. Enumerable
                    .Range(0, steps)
                    .Select(i =>
                        Step(repeated is { } seed ? new(seed, 0) : random, $"t{i}", $"t{i + 1}")
                    ),
                .. Ending(random, $"t{steps}", rows),
                random.Chance(0.4) ? Oddity(random) : [],
            ])
        );
    }

    public override void Run(byte[] input, string path, FuzzRandom random)
    {
        using var file = new MemoryStream(input);
        WeightRanges.Find(file);
        if (input.Length <= MaxImportedBytes && random.Chance(ImportedFraction))
            Import(path);

        var isRead = Reads(() => OnnxMetadata.Find(file, "key"));
        isRead &= Reads(() => OnnxModel.Read(() => new MemoryStream(input)).Write(Stream.Null));
        engine.MeasureExpansion(path);
        if (!isRead)
            throw new InvalidInputException("The file is malformed.");
    }

    // The callers of these readers report this exception as invalid input.
    private static bool Reads(Action read)
    {
        try
        {
            read();
            return true;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    private static byte[] Step(FuzzRandom random, string input, string output) =>
        random.Next(5) switch
        {
            0 => Node("Cast", [input], [output], IntegerAttribute("to", Float)),
            1 => Node("MatMul", [input, "w"], [output]),
            2 => Node("Reshape", [input, "shape"], [output]),
            3 => Node(
                "Scaler",
                [input],
                [output],
                MlDomain,
                FloatsAttribute("scale", 1, 2),
                FloatsAttribute("offset", 0, 1)
            ),
            _ => Node(random.Pick(["Identity", "Relu", "Softmax", "Flatten"]), [input], [output]),
        };

    private static byte[][] Ending(FuzzRandom random, string input, object rows) =>
        random.Next(3) switch
        {
            0 => [Output(input, Float, rows, 2)],
            1 =>
            [
                Node(
                    "ZipMap",
                    [input],
                    ["y"],
                    MlDomain,
                    StringsAttribute(
                        "classlabels_strings",
                        ["a", .. Enumerable.Repeat("b", Grammar.Count(random))]
                    )
                ),
                DictionariesOutput("y", Text, Float),
            ],
            _ =>
            [
                Node(
                    "LinearRegressor",
                    [input],
                    ["y"],
                    MlDomain,
                    FloatsAttribute("coefficients", 1, 2),
                    FloatsAttribute("intercepts", 0)
                ),
                Output("y", Float, rows, 1),
            ],
        };

    private static byte[] Oddity(FuzzRandom random) =>
        random.Next(7) switch
        {
            0 => ExternalConstant("e", random.Pick(["weights", "missing", ""])),
            1 => Constant(
                "c",
                random.Next(26),
                [random.Pick(Numbers), random.Pick(Numbers)],
                random.Bytes(Grammar.Count(random))
            ),
            2 => Node("Cast", ["cycle"], ["cycle"]),
            3 => Input(
                random.Pick(["t0", "w", "other", ""]),
                random.Next(26),
                random.Pick(Numbers),
                random.Pick(Numbers)
            ),
            4 => Enumerable
                .Range(0, Math.Min(MaxNesting, Grammar.Count(random)))
                .Aggregate(Array.Empty<byte>(), (inner, _) =>
                    Node("If", ["t0"], ["z"], GraphAttribute("then_branch", Graph(inner)))
                ),
            5 =>
            [
                .. Enumerable
                    .Repeat(Node("", [], []), 4 * Grammar.Count(random))
                    .SelectMany(bytes => bytes),
            ],
            _ => Fields(random, depth: 4).ToArray(),
        };

    /// <summary>Writes valid protobuf that ignores the schema.</summary>
    private static WireWriter Fields(FuzzRandom random, int depth)
    {
        var message = new WireWriter();
        for (var i = random.Next(4); i >= 0; i--)
        {
            var field = 1 + random.Next(15);
            if (depth > 0 && random.Chance(0.5))
                message.Message(field, Fields(random, depth - 1));
            else if (random.Chance(0.7))
                message.Number(field, (ulong)random.Pick(Numbers));
            else
                message.Bytes(field, random.Bytes(random.Next(6)));
        }

        return message;
    }

    private void Import(string path)
    {
        var folder = Directory.CreateDirectory($"{path}.import");
        try
        {
            var model = engine.Read(
                [new("model.onnx", path), new("weights", path)],
                Path.Combine(folder.FullName, "model")
            );
            foreach (var output in model.Signature.Outputs)
            {
                using var file = File.OpenRead(model.Path);
                scores.Read(file, model.Signature, output.Name);
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
