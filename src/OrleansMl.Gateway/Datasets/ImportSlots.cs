using Microsoft.Extensions.Options;

namespace OrleansMl.Gateway.Datasets;

/// <summary>Limits concurrent imports, so that uploads cannot fill the disk. The body of a waiting request is not read yet.</summary>
internal sealed class ImportSlots(IOptions<GatewayOptions> options)
    : QueuedSlots(
        options.Value.MaxConcurrentImports,
        options.Value.MaxQueuedImports,
        $"The import limit has been reached: {options.Value.MaxConcurrentImports} are running ({GatewayOptions.Section}:{nameof(GatewayOptions.MaxConcurrentImports)}) and {options.Value.MaxQueuedImports} are queued ({GatewayOptions.Section}:{nameof(GatewayOptions.MaxQueuedImports)}). Retry later."
    );
