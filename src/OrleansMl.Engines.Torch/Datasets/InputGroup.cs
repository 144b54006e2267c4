using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.FineTuning;

namespace OrleansMl.Engines.Torch.Datasets;

/// <summary>
/// Inputs that share one tensor of a batch: an image, a category, a dense input with its own encoder, or consecutive dense inputs without
/// encoders, which the combiner concatenates anyway.
/// </summary>
/// <param name="Inputs">One or more, in the plan's order.</param>
internal sealed record InputGroup(IReadOnlyList<InputPlan> Inputs)
{
    /// <summary>The floats per row of a dense group.</summary>
    public int DenseWidth =>
        Inputs.Sum(input =>
            input.Transform is CategoryTransform && IsForTrees
                ? input.Width
                : DenseWidthOf(input.Transform)
        );

    /// <summary>The expected non-zero floats per row if the group is stored sparsely; otherwise null.</summary>
    public int? SparseEntries =>
        AllowsSparse && Inputs.Any(input => IsSparse(input.Transform))
            ? Inputs.Sum(input =>
                input.Transform is TextTransform text && IsSparse(text)
                    ? text.MeanTerms
                    : DenseWidthOf(input.Transform)
            )
            : null;

    /// <summary>Whether the model can read sparse rows.</summary>
    private bool AllowsSparse { get; init; }

    /// <summary>Whether the group feeds trees, which take a category as its index and its target means.</summary>
    public bool IsForTrees { get; init; }

    /// <summary>Groups all of a plan's inputs, preserving their order.</summary>
    public static IReadOnlyList<InputGroup> Of(ModelPlan plan)
    {
        if (plan.Trees is not null)
            return [new InputGroup(plan.Inputs) { IsForTrees = true }];
        var groups = new List<InputGroup>();
        var run = new List<InputPlan>();
        foreach (var input in plan.Inputs)
        {
            if (
                input.Tuning is null
                && DenseWidthOf(input.Transform) > 0
                && input.Encoder.Count == 0
            )
            {
                run.Add(input);
                continue;
            }
            EndRun();
            groups.Add(
                new InputGroup([
                    input.Tuning is null ? input : input with { Transform = input.RowTransform() },
                ])
            );
        }
        EndRun();
        return groups.ConvertAll(group =>
            group with
            {
                AllowsSparse = plan.Family.Traits.ReadsSparseRows,
            }
        );

        void EndRun()
        {
            if (run.Count > 0)
                groups.Add(new InputGroup([.. run]));
            run.Clear();
        }
    }

    /// <summary>Returns whether a transform's features are mostly zero, and their expected number is known.</summary>
    public static bool IsSparse(InputTransform transform) =>
        transform is TextTransform { HasVocabulary: true } or TextTransform { MeanTerms: > 0 };

    /// <summary>Returns the position of an input's group among a batch's features.</summary>
    public static int IndexOf(ModelPlan plan, InputPlan input) =>
        Of(plan)
            .Index()
            .First(group => group.Item.Inputs.Any(member => member.Name == input.Name))
            .Index;

    /// <summary>Returns a transform's output width; 0 for an image or index.</summary>
    public static int DenseWidthOf(InputTransform transform) =>
        transform switch
        {
            NumberTransform number => number.Width,
            BinaryTransform => 1,
            VectorTransform vector => vector.Length,
            DateTransform date => date.Width,
            TextTransform text => text.Width,
            TokenTransform tokens => tokens.Width,
            TensorTransform tensor => tensor.Width,
            TagsTransform tags => tags.Values.Count,
            _ => 0,
        };
}
