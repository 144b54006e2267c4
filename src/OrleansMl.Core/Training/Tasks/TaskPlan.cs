using System.Text.Json.Serialization;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Tasks.Anomalies;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.Rankings;
using OrleansMl.Core.Training.Tasks.Recommendations;

namespace OrleansMl.Core.Training.Tasks;

/// <summary>The part of a head's plan that belongs to a <see cref="TableTask"/>. It is stored in the model's file.</summary>
[JsonDerivedType(typeof(RankingPlan), "ranking")]
[JsonDerivedType(typeof(ForecastPlan), "forecast")]
[JsonDerivedType(typeof(AnomalyPlan), "anomaly")]
[JsonDerivedType(typeof(RecommendationPlan), "recommendation")]
public abstract record TaskPlan
{
    /// <summary>The task.</summary>
    internal abstract TableTask Descriptor { get; }

    /// <summary>Returns whether training reads the head's column.</summary>
    public virtual bool HasTarget() => true;

    /// <summary>Returns whether the prediction is the sum of boosted trees over the inputs. Otherwise the task has a trainer of its own.</summary>
    public virtual bool IsBoostedTrees() => false;

    /// <summary>Returns the column whose rows are scored together; null if each row is scored alone.</summary>
    public virtual string? GroupColumn() => null;

    /// <summary>Returns the translation between requests and the graph; null if the graph has the signature's inputs and outputs.</summary>
    public virtual TaskCodec? CreateCodec(HeadPlan head) => null;

    /// <summary>Returns the signature that callers see, given the inputs of the plan's features.</summary>
    internal abstract ModelSignature Describe(HeadPlan head, IReadOnlyList<TensorSignature> inputs);

    /// <summary>Declares an output with one value per row.</summary>
    private protected static TensorSignature Output(string name, string datatype) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [-1],
        };

    /// <summary>Declares the output that is compared with the head's column.</summary>
    private protected static TensorSignature Output(HeadPlan head, string datatype) =>
        Output(head.Name, datatype) with
        {
            Column = head.Column == head.Name ? null : head.Column,
        };
}
