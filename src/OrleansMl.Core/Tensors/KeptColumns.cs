using System.Runtime.CompilerServices;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Parsing;

namespace OrleansMl.Core.Tensors;

/// <summary>The columns that requests may send for continuous training to store, although the model does not take them.</summary>
public static class KeptColumns
{
    public const int MaxKeyLength = 200;

    // An entry lives as long as the version's signature is cached.
    private static readonly ConditionalWeakTable<ModelSignature, ModelSignature> Extended = [];
    private static readonly ConditionalWeakTable<ModelSignature, InputIndex> Indexes = [];
    private static readonly ConditionalWeakTable<RetrainingPolicy, string[]> OfPolicies = [];
    private static readonly ConditionalWeakTable<RetrainingPolicy, string[]> Accepted = [];

    public static IReadOnlyList<string> Of(RetrainingPolicy? policy) =>
        policy is null ? [] : OfPolicies.GetValue(policy, List);

    /// <summary>Returns those of <see cref="Of"/> and the candidate inputs, which are stored in the same way while a version does not take them.</summary>
    public static IReadOnlyList<string> WithCandidates(RetrainingPolicy? policy) =>
        policy?.CandidateInputs is null
            ? Of(policy)
            : Accepted.GetValue(policy, static own => [.. Of(own).Union(own.CandidateInputs!)]);

    /// <summary>Returns the columns that callers of a version send in addition to its inputs, keys and time.</summary>
    public static IReadOnlyList<string> Describe(
        ModelSignature callers,
        RetrainingPolicy? policy
    ) =>
        [
            .. Of(policy)
                .Union(
                    (policy?.CandidateInputs ?? []).Except(
                        callers
                            .Inputs.Select(input => input.Column ?? input.Name)
                            .Append(callers.FeatureTime ?? "")
                    )
                ),
        ];

    public static bool IsKey(string value) => FindKeyProblem(value) is null;

    /// <summary>Returns why a value cannot be a key, or null if it can.</summary>
    public static string? FindKeyProblem(string value) =>
        TextLimit.FindProblem(value, MaxKeyLength);

    /// <summary>Returns what callers may send, with a further input for each kept column that no other one takes.</summary>
    public static ModelSignature AddTo(ModelSignature callers, RetrainingPolicy? policy)
    {
        var columns = WithCandidates(policy);
        if (columns.Count == 0)
            return callers;
        if (
            Extended.TryGetValue(callers, out var known)
            && known.KeptColumns!.SequenceEqual(columns)
        )
            return known;

        var added = columns
            .Where(column =>
                callers.Inputs.All(input => input.Name != column && input.Column != column)
            )
            .Select(column => new TensorSignature
            {
                Name = column,
                Datatype = TensorDatatypes.Bytes,
                Shape = [-1, 1],
                AllowsMissing = true,
            });
        var extended = callers with
        {
            Inputs = [.. callers.Inputs, .. added],
            KeptColumns = columns,
        };
        Extended.AddOrUpdate(callers, extended);
        return extended;
    }

    /// <summary>Reads the kept columns and the keys of feature views, and removes the tensors that no lookup needs.</summary>
    /// <param name="model">The inputs of the model's file.</param>
    /// <param name="callers">Those inputs, the keys of the model's views and its time column.</param>
    /// <exception cref="InvalidInputException">A column has the wrong type or length, or a key is too long.</exception>
    public static (InferenceRequest Request, IReadOnlyList<KeptColumn> Kept) Take(
        InferenceRequest request,
        ModelSignature model,
        ModelSignature callers,
        RetrainingPolicy policy
    )
    {
        var named = WithCandidates(policy);
        var (inputs, hasViews) = Indexes.GetOrAdd(callers, InputIndex.Of, model);
        List<InferenceTensor> rest = new(request.Inputs.Count);
        List<KeptColumn> kept = [];
        foreach (var tensor in request.Inputs)
        {
            var (accepted, isInput) = inputs.GetValueOrDefault(tensor.Name);
            if (isInput)
            {
                rest.Add(tensor);
                continue;
            }

            var column = LookupKeys.ColumnOf(tensor.Name);
            var isLookup = accepted is not null || (hasViews && column != tensor.Name);
            var isKept = accepted is null && named.Contains(column);
            if (isLookup || !isKept)
                rest.Add(tensor);
            if ((isKept || (isLookup && ElementTexts.CanRead(tensor))) && !Contains(kept, column))
                kept.Add(
                    new(
                        column,
                        Read(
                            tensor,
                            accepted?.Kind is ColumnKind.Date,
                            column == policy.Key,
                            request
                        )
                    )
                );
        }

        return (request with { Inputs = rest }, kept);
    }

    // Apart from Take, where the closure would be created for every tensor.
    private static bool Contains(List<KeptColumn> kept, string column) =>
        kept.Exists(other => other.Column == column);

    private static string[] List(RetrainingPolicy policy) =>
        [
            .. policy
                .Keep.Prepend(policy.Key)
                .Append(policy.HasRule ? RetrainingPolicy.RuleColumn : null)
                .OfType<string>()
                .Distinct(),
        ];

    private static string?[] Read(
        InferenceTensor tensor,
        bool areDates,
        bool isKey,
        InferenceRequest request
    )
    {
        var values = ElementTexts.Of(tensor, areDates);
        if (
            request
                .Inputs.Select(TensorElement.Rows)
                .FirstOrDefault(rows => rows != values.Length, -1)
            is >= 0
                and var expected
        )
            throw new InvalidInputException(
                $"'{tensor.Name}': expected {expected} values, one per row, got {values.Length}."
            );
        foreach (var value in isKey ? values : [])
        {
            if (value is not null && FindKeyProblem(value) is { } problem)
                throw new InvalidInputException($"'{tensor.Name}' is the key: {problem}");
        }
        return values;
    }

    /// <param name="Inputs">What callers may send by its name, and whether the model's file takes it.</param>
    private sealed record InputIndex(
        Dictionary<string, (TensorSignature? Accepted, bool IsInput)> Inputs,
        bool HasViews
    )
    {
        public static InputIndex Of(ModelSignature callers, ModelSignature model) =>
            new(
                callers
                    .Inputs.DistinctBy(input => input.Name)
                    .ToDictionary(
                        input => input.Name,
                        (TensorSignature?, bool) (input) =>
                            (input, model.Inputs.Any(own => own.Name == input.Name))
                    ),
                model.Inputs.Any(input => input.Feature is not null)
            );
    }
}
