using System.Text.Json;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Work;
using OrleansMl.Services.Comparisons;

namespace OrleansMl.Services.Reports.Automatic;

/// <summary>The promotion rules of a registration that need a report or a comparison on the same rows. A <c>promote</c> task applies them later.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.DeferredPromotion")]
internal sealed record DeferredPromotion
{
    /// <summary>The ID of the task.</summary>
    [Id(0)]
    public required string Task { get; init; }

    [Id(1)]
    public required ModelVersionId Version { get; init; }

    [Id(2)]
    public required string Alias { get; init; }

    [Id(3)]
    public required string[] Rules { get; init; }

    [Id(4)]
    public required DateTimeOffset RegisteredAt { get; init; }

    /// <summary>The identities of the callers who started the training or import.</summary>
    [Id(5)]
    public IReadOnlyList<string>? Initiators { get; init; }

    /// <summary>Whether the task also applies <c>no_regression</c>, because the stored scores could not.</summary>
    [Id(6)]
    public bool Compares { get; init; }

    public WorkSpec ToSpec() =>
        new()
        {
            Kind = PromoteWork.Kind,
            Document = JsonSerializer.Serialize(
                new
                {
                    model = $"{Version}",
                    alias = Alias,
                    @if = Compares ? PromotionComparisons.NoRegression : "any",
                    when = Rules,
                    forward_only = true,
                }
            ),
            SubmittedBy = $"report/{Version}",
            Again = true,
        };
}
