using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Serving.Prediction;

/// <summary>Finds what the import of a version's training data did to its values, so that scored rows are treated alike.</summary>
public interface ITrainingConventions
{
    /// <summary>Returns null if the version reads no pseudonymized or redacted column.</summary>
    Task<InputProtection?> FindProtectionAsync(
        ModelVersionSnapshot version,
        CancellationToken cancellationToken
    );

    /// <summary>Checks that a dataset has the units of the version's training data in some columns.</summary>
    /// <exception cref="Contracts.InvalidInputException">A unit differs.</exception>
    Task RequireUnitsAsync(
        ModelVersionId version,
        DatasetManifest scored,
        IReadOnlyList<string> columns,
        CancellationToken cancellationToken
    );
}
