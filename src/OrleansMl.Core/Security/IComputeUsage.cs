using OrleansMl.Contracts.Trust;

namespace OrleansMl.Core.Security;

/// <summary>Reports the compute that projects use.</summary>
public interface IComputeUsage
{
    /// <summary>Returns a project's slot-hours, slots in use and queued tasks.</summary>
    Task<ComputeUsage> GetAsync(string project, CancellationToken cancellationToken);
}
