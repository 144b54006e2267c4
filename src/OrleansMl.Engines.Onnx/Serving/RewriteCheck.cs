using System.Buffers;
using System.Runtime.InteropServices;
using Microsoft.ML.OnnxRuntime;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Batching;
using OrleansMl.Engines.Onnx.Models;

namespace OrleansMl.Engines.Onnx.Serving;

/// <summary>Checks that a rewritten graph returns what the original returns.</summary>
internal static class RewriteCheck
{
    private const double Tolerance = 1e-6;

    /// <summary>Runs the original on the inputs of the rewritten graph's test runs, and compares all outputs.</summary>
    /// <exception cref="InvalidInputException">An output differs.</exception>
    public static void Compare(
        InferenceSession original,
        RunOptions options,
        IReadOnlyList<ZipMapOutput> zipMaps,
        ModelProbe run
    )
    {
        var pins = new MemoryHandle[run.Inputs.Count];
        List<OrtValue> inputs = [];
        try
        {
            for (var i = 0; i < pins.Length; i++)
                inputs.Add(OnnxTensors.ToValue(run.Inputs[i], out pins[i]));
            using var results = original.Run(
                options,
                [.. run.Inputs.Select(input => input.Name)],
                inputs,
                [.. run.Outputs.Select(output => output.Name)]
            );

            foreach (var (actual, value) in run.Outputs.Zip(results))
            {
                var expected = zipMaps.FirstOrDefault(output => output.Name == actual.Name)
                    is { } zipMap
                    ? ToMatrix(value, zipMap)
                    : OnnxTensors.ToTensor(actual.Name, value, long.MaxValue, memory: null);
                if (!TensorCloseness.IsClose(expected, actual, Tolerance, usual: 0))
                    throw new InvalidInputException(
                        $"the model cannot be served: the values of output '{actual.Name}' changed when the cluster rewrote the ONNX graph for serving. Export the model again with the ONNX converter option zipmap=False. If the model takes text, also set the locale {GraphRewrite.PortableLocale}."
                    );
            }
        }
        catch (OnnxRuntimeException error)
        {
            throw OnnxErrors.OfRun(error);
        }
        finally
        {
            inputs.ForEach(input => input.Dispose());
            Array.ForEach(pins, pin => pin.Dispose());
        }
    }

    // Scores are looked up by class, which also checks the order of the class labels.
    private static InferenceTensor ToMatrix(OrtValue rows, ZipMapOutput zipMap)
    {
        var allocator = OrtAllocator.DefaultInstance;
        var count = rows.GetValueCount();
        List<float> matrix = [];
        for (var row = 0; row < count; row++)
        {
            using var map = rows.GetValue(row, allocator);
            using var keys = map.GetValue(0, allocator);
            using var values = map.GetValue(1, allocator);
            var classes = zipMap.Node.HasStringClasses
                ? keys.GetStringTensorAsArray()
                : Array.ConvertAll(keys.GetTensorDataAsSpan<long>().ToArray(), key => $"{key}");
            var scores = classes
                .Zip(values.GetTensorDataAsSpan<float>().ToArray())
                .DistinctBy(pair => pair.First)
                .ToDictionary();
            matrix.AddRange(
                zipMap.Node.Classes.Select(label => scores.GetValueOrDefault(label, float.NaN))
            );
        }

        return new InferenceTensor
        {
            Name = zipMap.Name,
            Datatype = "FP32",
            Shape = [count, zipMap.Node.Classes.Count],
            Data = MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(matrix)).ToArray(),
        };
    }
}
