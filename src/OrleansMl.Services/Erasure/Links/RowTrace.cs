using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Datasets.Outcomes;
using OrleansMl.Core.Erasure;
using OrleansMl.Core.Erasure.Links;
using OrleansMl.Core.Events;

namespace OrleansMl.Services.Erasure.Links;

/// <summary>The keys that one pass of an erasure has followed, by which its steps judge rows.</summary>
internal sealed record RowTrace(ErasureAttempt Attempt, KeyMap Map, RowLinks Links)
{
    public TracedRow ToRow(string topic, LoggedEvent logged) =>
        EventKeyMap.ToRow(
            Attempt.ValuesInRows(topic),
            logged,
            Map.LearnerFields.GetValueOrDefault(topic)
        );

    public TracedRow ToRow(string model, StoredPrediction prediction)
    {
        var inputs = Encoding.UTF8.GetBytes(prediction.Inputs ?? "{}");
        var values = Attempt.ValuesInRows(model);
        var document = JsonElement.Parse(inputs);
        var owner = JsonEraser.FindOwner(values, document);
        return new(
            owner ?? (JsonEraser.Concerns(values, document) ? RowOwner.Erased : RowOwner.Unknown),
            IsNamed: owner is not null,
            column =>
                column switch
                {
                    OutcomeSource.IdColumn => prediction.Id,
                    OutcomeSource.RowColumn => prediction.Row.ToString(
                        CultureInfo.InvariantCulture
                    ),
                    _ => EventKeys.Find(inputs, column),
                },
            // Without its inputs, it is no row of a person.
            prediction.Inputs
                is null
                ? null
                : prediction.At
        );
    }

    public ScoredPositions? FindScored(DatasetManifest version) =>
        Attempt.State.Scored.TryGetValue(NameOf(version), out var scored) ? scored : null;

    public void SetScored(DatasetManifest version, ScoredPositions positions) =>
        Attempt.State.Scored[NameOf(version)] = positions;

    private static string NameOf(DatasetManifest version) =>
        string.Create(CultureInfo.InvariantCulture, $"{version.Id} {version.CreatedAt:O}");
}
