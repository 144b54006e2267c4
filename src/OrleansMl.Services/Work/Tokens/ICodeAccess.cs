using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Work.Tokens;

/// <summary>Decides whether the current caller may run code. Whoever registers a task type with <see cref="WorkKindRules.RunsCode"/> provides it.</summary>
internal interface ICodeAccess
{
    /// <summary>Requires that the <see cref="CurrentOwner"/> may run code in the project of a task or flow, and returns that owner.</summary>
    /// <exception cref="AccessRefusedException">The cluster runs no code, or the caller lacks the permission.</exception>
    string Require(string name);
}
