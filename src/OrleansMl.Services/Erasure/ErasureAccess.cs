using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;

namespace OrleansMl.Services.Erasure;

/// <summary>Decides who may use an erasure, and describes a request for the audit log, for HTTP and grain calls alike.</summary>
public static class ErasureAccess
{
    /// <summary>Returns why a caller may not use the erasures of a project, or null if it may.</summary>
    /// <param name="project">Null for erasures that cover all projects.</param>
    public static string? FindDenial(AccessGrant caller, string? project) =>
        project is not null ? AccessPolicy.ProjectDenial(caller, Permission.Administer, project)
        : caller.HasEverywhere(Permission.Administer) ? null
        : $"'{caller.Name}' is not a cluster administrator, and cannot use erasures that cover all projects. Name a project.";

    public static string? ProjectOf(ErasureRequest request) =>
        request.Record is { } record ? record.Project : request.Project;

    /// <summary>Describes a submitted request without its values.</summary>
    public static string Describe(ErasureRequest request, ErasureReceipt receipt)
    {
        var values = request.Record is null
            ? Plurals.Count(request.Values.Count, "value")
            : $"the values of {receipt.RecordId}";
        return $"{values}{(request.DryRun ? ", dry run" : "")}{(request.Retrain ? ", retrain" : "")}{(request.DeleteModels ? ", delete models" : "")}{(request.Match is ErasureMatch.Everywhere ? ", everywhere" : "")}{(request.Unrelated is [_, ..] names ? $", {names.Count} declared unrelated" : "")}";
    }
}
