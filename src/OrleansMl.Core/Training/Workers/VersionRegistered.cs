namespace OrleansMl.Core.Training.Workers;

/// <summary>Silo to worker: registration of the last exported version succeeded or failed; training continues.</summary>
public sealed record VersionRegistered : JobMessage;
