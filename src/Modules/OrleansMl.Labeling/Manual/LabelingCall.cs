using OrleansMl.Core.Security;

namespace OrleansMl.Labeling.Manual;

/// <summary>A caller who works on a labeling, and whose access to the labeling itself has been checked.</summary>
/// <param name="Labeling">The labeling's name.</param>
/// <param name="Annotator">The caller's name.</param>
/// <param name="Grant">The caller's roles, which must cover reading the dataset; null for a silo.</param>
public sealed record LabelingCall(string Labeling, string Annotator, AccessGrant? Grant);
