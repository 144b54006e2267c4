using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Core.Serving.Pipelines;

/// <summary>Resolves a pipeline's inputs, each either declared or inferred from the first model that uses it.</summary>
internal sealed class CallerInputs(
    PipelineContent document,
    IReadOnlyList<PipelineStep> steps,
    ModelSignatureReader models
)
{
    /// <summary>Adds the inputs to the plan; returns their signatures.</summary>
    public IReadOnlyList<TensorSignature> Add(PlanBuilder builder)
    {
        var types = new Dictionary<string, PipelineValueType>();
        foreach (var (name, declared) in document.Inputs)
            types[name] = new(declared.Datatype, declared.Shape);
        var uses = Uses().ToLookup(use => use.Input, use => use.Takes);
        foreach (var use in uses)
            types.TryAdd(use.Key, PipelineValueType.Of(use.First()));
        List<TensorSignature> signatures = [];
        foreach (var (name, type) in types)
        {
            builder.AddInput(name, type);
            var takers = uses[name].ToList();
            var signature = type.ToSignature(
                name,
                takers.Count > 0 && takers.TrueForAll(t => t.AllowsMissing)
            );
            var packed = takers.Find(t =>
                t.Columns is not null && t.Shape.SequenceEqual(signature.Shape)
            );
            signatures.Add(signature with { Columns = packed?.Columns, Kind = KindOf(takers) });
        }

        // A request cannot name a column that belongs to two inputs.
        var names = signatures.SelectMany(input => input.Columns ?? [input.Name]).ToList();
        return names.Distinct().Count() == names.Count
            ? signatures
            : [.. signatures.Select(input => input with { Columns = null })];
    }

    /// <summary>Dates, booleans and image files are parsed by their column type, so the pipeline needs the type that its models agree on.</summary>
    private static ColumnKind? KindOf(List<TensorSignature> takers) =>
        takers
            is [{ Kind: ColumnKind.Date or ColumnKind.Boolean or ColumnKind.ImageFile } first, ..]
        && takers.TrueForAll(taker => taker.Kind == first.Kind)
            ? first.Kind
            : null;

    private IEnumerable<(string Input, TensorSignature Takes)> Uses()
    {
        foreach (var call in steps.SelectMany(step => step.Calls))
        {
            foreach (var input in models.Read(call)?.Inputs ?? [])
            {
                if (
                    call.Find(input.Name) is { } text
                    && ValueReference.Parse(text) is { IsInput: true } reference
                )
                    yield return (reference.Tensor, input);
            }
        }
    }
}
