using System.Text.Json.Nodes;
using OrleansMl.Core.Tracking.Search;

namespace OrleansMl.Core.Tracking.Evaluation;

/// <summary>Stores evaluation datasets and their records. Each change is one transaction, and throws a not-found error for an unknown dataset.</summary>
public interface IEvaluationDatasetStore
{
    /// <summary>Adds a dataset without records.</summary>
    Task AddAsync(EvaluationDataset dataset, CancellationToken cancellationToken);

    /// <summary>Returns a dataset; null if there is none.</summary>
    Task<EvaluationDataset?> FindAsync(string id, CancellationToken cancellationToken);

    /// <summary>Returns the datasets of some projects, or of all for null.</summary>
    Task<IReadOnlyList<EvaluationDataset>> ListAsync(
        IReadOnlyCollection<string>? projects,
        CancellationToken cancellationToken
    );

    /// <summary>Changes a dataset's tags or experiments, and returns the result.</summary>
    Task<EvaluationDataset> UpdateAsync(
        string id,
        Func<EvaluationDataset, EvaluationDataset> change,
        CancellationToken cancellationToken
    );

    /// <summary>Permanently deletes a dataset and its records, if it exists.</summary>
    Task DeleteAsync(string id, CancellationToken cancellationToken);

    /// <summary>Merges checked records into a dataset by <see cref="EvaluationRecords.Merge"/>. Returns how many were new.</summary>
    Task<int> UpsertRecordsAsync(
        string id,
        IReadOnlyList<JsonObject> records,
        CancellationToken cancellationToken
    );

    /// <summary>Returns records as JSON, oldest first. A page of large records is shorter than the limit.</summary>
    Task<SearchPage<string>> ReadRecordsAsync(
        string id,
        int offset,
        int limit,
        CancellationToken cancellationToken
    );

    /// <summary>Deletes records, and returns how many of them existed.</summary>
    Task<int> DeleteRecordsAsync(
        string id,
        IReadOnlyList<string> recordIds,
        CancellationToken cancellationToken
    );
}
