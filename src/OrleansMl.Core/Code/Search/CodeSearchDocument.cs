using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Search;
using OrleansMl.Core.Security;

namespace OrleansMl.Core.Code.Search;

/// <summary>A hyperparameter search over the parameters of a script or notebook.</summary>
public sealed record CodeSearchDocument : IUsesResources
{
    /// <summary>The script to search over.</summary>
    [Key(
        "The script task that each trial runs. To tune a parameter, give it a range such as { from: 0.001, to: 0.1, scale: log } or a list of options such as { choices: [...] }. Set either 'script' or 'notebook'.",
        Unset = "none"
    )]
    [Form(typeof(CodeSpaceRule), typeof(ScriptDocument), "script")]
    public CodeSpace? Script { get; init; }

    /// <summary>The notebook to search over.</summary>
    [Key(
        "The notebook task that each trial runs. To tune a parameter, give it a range or a list of options.",
        Unset = "none"
    )]
    [Form(typeof(CodeSpaceRule), typeof(NotebookDocument), "notebook")]
    public CodeSpace? Notebook { get; init; }

    /// <summary>The metric to optimize.</summary>
    [Key(
        "The metric to optimize. The code logs it with mlflow.log_metric, or writes it to its results file. The value at the last step is the trial's score."
    )]
    [Text("a metric's name", 250)]
    public required string Metric { get; init; }

    /// <summary>Which values are better.</summary>
    [Key("Whether lower or higher values of the metric are better.")]
    public required SearchDirection Direction { get; init; }

    /// <summary>The maximum number of trials.</summary>
    [Key("Maximum number of trials.")]
    [Range(1, 1_000)]
    public int Trials { get; init; } = 20;

    /// <summary>The maximum number of concurrent trials.</summary>
    [Key("Maximum number of concurrent trials.")]
    [Range(1, 64)]
    public int Parallel { get; init; } = 2;

    /// <summary>The time after which the search ends.</summary>
    [Key("Time budget. When the time is up, running trials are stopped.", Unset = "no limit")]
    [Form(typeof(DurationRule))]
    public TimeSpan? Budget { get; init; }

    /// <summary>The sampling algorithm.</summary>
    [Key("Sampling algorithm: tpe (Tree-structured Parzen Estimator) or random.")]
    public SearchMethod Method { get; init; }

    /// <summary>Whether trials are pruned.</summary>
    [Key(
        "Stop unpromising trials early. A trial is stopped if its best score so far is worse than the median score that completed trials had at the same step. The code must pass a step number each time it logs the metric."
    )]
    public bool Pruning { get; init; } = true;

    /// <summary>The first step at which a trial may be pruned.</summary>
    [Key("No trial is pruned before it reaches this step.")]
    [Range(0, int.MaxValue)]
    public long WarmupSteps { get; init; } = 1;

    /// <summary>The seed of the sampler.</summary>
    [Key("The random seed of the sampler.")]
    [Range(0, int.MaxValue)]
    public long Seed { get; init; } = 42;

    /// <summary>Returns the script or notebook.</summary>
    /// <exception cref="Contracts.InvalidInputException">The document has both or neither.</exception>
    public CodeSpace GetSpace() =>
        (Script, Notebook) switch
        {
            ({ } script, null) => script,
            (null, { } notebook) => notebook,
            _ => throw new Contracts.InvalidInputException(
                $"A search over code needs exactly one of the keys 'script' and 'notebook', got {(Script is null ? "neither" : "both")}."
            ),
        };

    /// <inheritdoc/>
    public IEnumerable<ResourceUse> GetUses() => GetSpace().Example.GetUses();
}
