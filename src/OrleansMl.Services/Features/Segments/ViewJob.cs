using OrleansMl.Contracts.Datasets;

namespace OrleansMl.Services.Features.Segments;

/// <summary>A version of a view with the version of the table that it reads.</summary>
internal sealed record ViewJob(string View, DatasetVersionId Table);
