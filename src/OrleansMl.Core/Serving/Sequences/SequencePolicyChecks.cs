using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Sequences;

/// <summary>Validates the <c>sequences</c> section.</summary>
public static class SequencePolicyChecks
{
    private const int MaxStates = 64;
    private const int MaxDimensions = 16;

    /// <summary>Validates the section on its own. Each problem names the key and the expected and actual values.</summary>
    public static IEnumerable<string> Problems(SequencePolicy? section)
    {
        if (section is null)
            return [];
        List<string> problems = [.. DeclaredRanges.PolicyProblems(section, "sequences")];
        var states = section.States ?? [];
        if (states.Count is 0 or > MaxStates)
            problems.Add(
                $"sequences.states: expected 1 to {MaxStates} states, got {states.Count}."
            );
        for (var i = 0; i < states.Count && i < MaxStates; i++)
            problems.AddRange(Problems($"sequences.states[{i}]", states[i], section.MaxStateBytes));
        if (states.Select(state => state?.Input).Distinct().Count() != states.Count)
            problems.Add("sequences.states: an input is listed twice.");
        return problems;
    }

    /// <summary>Validates the section against a version's signature.</summary>
    public static IEnumerable<string> Problems(SequencePolicy section, ModelSignature signature)
    {
        ArgumentNullException.ThrowIfNull(section);
        ArgumentNullException.ThrowIfNull(signature);
        var bytes = 0L;
        foreach (var state in section.States)
        {
            var input = signature.Inputs.FirstOrDefault(tensor => tensor.Name == state.Input);
            var output = signature.Outputs.FirstOrDefault(tensor => tensor.Name == state.Output);
            if (input is null)
                yield return $"sequences.states: unknown input '{state.Input}'; expected {Names(signature.Inputs)}.";
            if (output is null)
                yield return $"sequences.states: unknown output '{state.Output}'; expected {Names(signature.Outputs)}.";
            if (input is null || output is null)
                continue;
            if (input.Datatype != output.Datatype)
                yield return $"sequences.states: input '{input.Name}' has datatype {input.Datatype}, but output '{output.Name}' has {output.Datatype}. They must match, because the output is fed back into the input.";
            if (!AreShapesCompatible(input.Shape, output.Shape))
                yield return $"sequences.states: input '{input.Name}' has shape {Write(input.Shape)}, but output '{output.Name}' has {Write(output.Shape)}. They must match, because the output is fed back into the input.";
            if (state.Shape is { } shape && !AreShapesCompatible(input.Shape, shape))
                yield return $"sequences.states: input '{input.Name}' has shape {Write(input.Shape)}, but the policy gives its initial state the shape {Write(shape)}.";
            if (state.Initial is not null && input.Datatype == TensorDatatypes.Bytes)
                yield return $"sequences.states: input '{input.Name}' has datatype BYTES and always starts as empty strings; omit 'initial'.";
            bytes += InitialState.BytesOf(state, input);
        }
        if (bytes > section.MaxStateBytes)
            yield return $"sequences.maxStateBytes: the initial state has {bytes} bytes, expected at most {section.MaxStateBytes}.";
    }

    private static IEnumerable<string> Problems(string key, SequenceStateSpec? state, int max)
    {
        if (state is null)
        {
            yield return $"{key}: expected an object, got null.";
            yield break;
        }
        if (string.IsNullOrEmpty(state.Input))
            yield return $"{key}.input: expected the name of an input, got none.";
        if (string.IsNullOrEmpty(state.Output))
            yield return $"{key}.output: expected the name of an output, got none.";
        if (state.Shape is { } shape)
        {
            if (shape.Count > MaxDimensions)
                yield return $"{key}.shape: expected at most {MaxDimensions} dimensions, got {shape.Count}.";
            var elements = 1L;
            foreach (var dimension in shape)
                elements =
                    dimension < 1 || elements > max / dimension
                        ? long.MaxValue
                        : elements * dimension;
            if (elements > max)
                yield return $"{key}.shape: {Write(shape)} is invalid. Each dimension must be at least 1, and the total number of elements must not exceed maxStateBytes ({max}).";
        }
        if (state.Initial is { } values)
        {
            if (values.Count == 0 || values.Count > max)
                yield return $"{key}.initial: expected 1 to {max} values, got {values.Count}.";
            if (values.Any(value => !double.IsFinite(value)))
                yield return $"{key}.initial: expected finite numbers.";
        }
    }

    private static bool AreShapesCompatible(IReadOnlyList<long> one, IReadOnlyList<long> other) =>
        one.Count == other.Count
        && one.Zip(other)
            .All(pair => pair.First < 0 || pair.Second < 0 || pair.First == pair.Second);

    private static string Names(IReadOnlyList<TensorSignature> tensors) =>
        string.Join(", ", tensors.Take(20).Select(tensor => $"'{tensor.Name}'"));

    private static string Write(IReadOnlyList<long> shape) => $"[{string.Join(", ", shape)}]";
}
