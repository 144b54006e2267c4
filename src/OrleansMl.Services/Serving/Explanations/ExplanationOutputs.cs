using System.Runtime.InteropServices;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Explanations.Perturbation;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Services.Serving.Explanations;

/// <summary>Converts attributions to the additional outputs of a response.</summary>
internal static class ExplanationOutputs
{
    public static InferenceTensor[] Of(
        ModelSignature signature,
        IReadOnlyList<InferenceTensor> inputs,
        PlayerMap[][] maps,
        (AttributionResult Result, int Target)[] rows,
        bool isLarge
    )
    {
        var outputs = new List<InferenceTensor>();
        var first = new int[rows.Length];
        foreach (var (i, input) in inputs.Index())
        {
            // Texts have different numbers of words, so shorter ones are padded.
            var widest = maps.Select(row => row[i]).MaxBy(map => map.Count)
                ?? PlayerMap.Of(input, patch: null);
            var values = new double[rows.Length * widest.Count];
            for (var r = 0; r < rows.Length; r++)
            for (var player = 0; player < maps[r][i].Count; player++)
                values[(r * widest.Count) + player] = rows[r].Result.Contributions[first[r]++];
            var contributions = Floats(input.Name, [rows.Length, .. widest.Shape], values);
            outputs.AddRange(
                PackedInputs
                    .Unpack(signature, contributions)
                    .Select(column => column with { Name = $"explanation_{column.Name}" })
            );
            if (widest.Parts is TextWords)
                outputs.Add(
                    Words(
                        input.Name,
                        [.. maps.Select(row => (TextWords)row[i].Parts!)],
                        widest.Count
                    )
                );
        }
        outputs.Add(
            Predictions("explanation_value", [.. rows.Select(r => r.Result.Value)], isLarge)
        );
        outputs.Add(Predictions("explanation_base", [.. rows.Select(r => r.Result.Base)], isLarge));
        outputs.Add(
            new InferenceTensor
            {
                Name = "explanation_target",
                Datatype = "INT64",
                Shape = [rows.Length],
                Data = MemoryMarshal
                    .AsBytes<long>(rows.Select(r => (long)r.Target).ToArray())
                    .ToArray(),
            }
        );
        return [.. outputs];
    }

    private static InferenceTensor Words(string input, TextWords[] texts, int width) =>
        new()
        {
            Name = $"explained_words_{input}",
            Datatype = TensorDatatypes.Bytes,
            Shape = [texts.Length, width],
            Data = TensorValues.OfTexts(
                texts.SelectMany(text =>
                    text.Words.Concat(Enumerable.Repeat("", width)).Take(width)
                )
            ),
        };

    private static InferenceTensor Predictions(string name, double[] values, bool isLarge)
    {
        var tensor = Floats(name, [values.Length], values);
        return isLarge
            ? tensor with
            {
                Datatype = "FP64",
                Data = MemoryMarshal.AsBytes<double>(values).ToArray(),
            }
            : tensor;
    }

    private static InferenceTensor Floats(
        string name,
        IReadOnlyList<long> shape,
        IEnumerable<double> values
    ) =>
        new()
        {
            Name = name,
            Datatype = "FP32",
            Shape = shape,
            Data = MemoryMarshal
                .AsBytes<float>(values.Select(value => (float)value).ToArray())
                .ToArray(),
        };
}
