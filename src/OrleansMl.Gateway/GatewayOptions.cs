using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Security;
using OrleansMl.Gateway.Operations;

namespace OrleansMl.Gateway;

/// <summary>
/// Settings for the HTTP and gRPC API, such as request size limits and where uploads are stored. They apply to silos that have
/// the <c>gateway</c> role. Every request body, list and queue that callers can fill has a size limit.
/// </summary>
public sealed class GatewayOptions : ICheckedOptions
{
    /// <summary>The section's name.</summary>
    public const string Section = "Gateway";

    /// <summary>
    /// Maximum bytes per dataset upload, across all files. Uploads are spooled to disk, so the limit protects the disk, not memory. A
    /// smaller value prevents one caller from filling the disk.
    /// </summary>
    /// <value>The default is 16 GiB.</value>
    [Range(1, double.PositiveInfinity)]
    public long MaxUploadBytes { get; set; } = 16L << 30;

    /// <summary>Maximum files per upload.</summary>
    /// <value>The default is 1,000.</value>
    [Range(1, double.PositiveInfinity)]
    public int MaxUploadFiles { get; set; } = 1000;

    /// <summary>Maximum size in bytes of an imported ONNX file or model bundle. The upload is buffered on disk.</summary>
    /// <value>The default is 2 GiB, the size limit of a single ONNX file.</value>
    [Range(1, double.PositiveInfinity)]
    public long MaxModelBytes { get; set; } = 2L << 30;

    /// <summary>
    /// Maximum bytes of an inference request body, which is held in memory. A JSON batch of 32 images of 784 pixels takes about 100 KB.
    /// </summary>
    /// <value>The default is 32 MiB.</value>
    [Range(1, 0x7FFFFFC7)]
    public long MaxInferenceBytes { get; set; } = 32L << 20;

    /// <summary>Maximum bytes of a JSON or YAML request body, unless a more specific limit applies. The body is held in memory.</summary>
    /// <value>The default is 4 MiB.</value>
    [Range(1, 0x7FFFFFC7)]
    public long MaxBodyBytes { get; set; } = 4L << 20;

    /// <summary>Maximum unpacked size in bytes of the code uploaded for a script or notebook. The upload is held in memory.</summary>
    /// <value>The default is 64 MiB.</value>
    [Range(1, 1 << 30)]
    public int MaxCodeBytes { get; set; } = 64 << 20;

    /// <summary>Maximum examples per predict request.</summary>
    /// <value>The default is 10,000.</value>
    [Range(1, double.PositiveInfinity)]
    public int MaxInstances { get; set; } = 10_000;

    /// <summary>
    /// Maximum concurrent dataset and model imports in this process; each import occupies a thread and writes to disk. Further imports are
    /// queued.
    /// </summary>
    /// <value>The default is 2.</value>
    [Range(1, double.PositiveInfinity)]
    public int MaxConcurrentImports { get; set; } = 2;

    /// <summary>
    /// Maximum number of queued dataset and model imports in this process. Requests to score an uploaded file wait in the same queue.
    /// Requests beyond the limit are rejected with HTTP 429.
    /// </summary>
    /// <value>The default is 64.</value>
    [Range(0, 100_000)]
    public int MaxQueuedImports { get; set; } = 64;

    /// <summary>Maximum concurrent dataset exports in this process. Further exports are queued.</summary>
    /// <value>The default is 4.</value>
    [Range(1, 1_000)]
    public int MaxConcurrentExports { get; set; } = 4;

    /// <summary>Maximum queued dataset exports in this process. Requests beyond the limit are rejected with HTTP 429.</summary>
    /// <value>The default is 64.</value>
    [Range(0, 100_000)]
    public int MaxQueuedExports { get; set; } = 64;

    /// <summary>
    /// Maximum concurrent event streams in this process. Each stream holds a connection and a subscription to updates in the cluster.
    /// Requests beyond the limit are rejected with HTTP 429.
    /// </summary>
    /// <value>The default is 1,000.</value>
    [Range(1, double.PositiveInfinity)]
    public int MaxEventStreams { get; set; } = 1000;

    /// <summary>
    /// The directory in which uploads are stored temporarily. The gateway creates its own subfolder in this directory and empties the
    /// subfolder at startup. By default, the directory is inside the silo's data folder.
    /// </summary>
    /// <value>The default, outside a silo, is the system's temporary folder.</value>
    public string SpoolDirectory { get; set; } = "";

    /// <summary>
    /// Bytes to keep free on the disk that holds <c>Gateway:SpoolDirectory</c>, so that uploads leave room for artifacts and the database.
    /// An upload that would leave less free space is rejected.
    /// </summary>
    /// <value>The default is 1 GiB.</value>
    [Range(0, double.PositiveInfinity)]
    public long MinFreeBytes { get; set; } = 1L << 30;

    /// <summary>
    /// The <c>import-path</c> route may import files only from these folders on the silo's machine. If the list is empty, the route is disabled.
    /// Anyone who may call the API can read everything in these folders.
    /// </summary>
    /// <value>The default is none.</value>
    public IList<string> ImportRoots { get; set; } = [];

    /// <summary>
    /// Origins of web pages that may request predictions from a browser (CORS), such as <c>https://app.example.org</c>, without a path.
    /// <c>*</c> allows any origin. If a page's origin is not listed, the browser does not let it read the responses.
    /// The list applies only to the Open Inference Protocol and to the <c>predict</c> and <c>feedback</c> routes.
    /// It does not open up the rest of the API or the console. A page from
    /// another origin must send an API key or token in a header, because cookies are never accepted.
    /// </summary>
    /// <value>The default is none.</value>
    public IList<string> Origins { get; set; } = [];

    /// <summary>
    /// An event stream sends a keep-alive comment after it has been idle for this many seconds. Keep-alive comments stop proxies from closing an
    /// idle connection, and let the gateway detect dead connections.
    /// </summary>
    /// <value>The default is 15.</value>
    [Range(0.1, 3_600)]
    public double HeartbeatSeconds { get; set; } = 15;

    /// <summary>
    /// The name that the server reports to Open Inference Protocol clients in its metadata. Clients use the name to identify the variant of the
    /// protocol. NVIDIA's example clients run only if the server name is <c>triton</c>.
    /// </summary>
    /// <value>The default is <c>triton</c>.</value>
    public string ServerName { get; set; } = "triton";

    /// <summary>
    /// Maximum in-flight requests per gRPC stream. When a stream reaches the limit, the gateway reads the next request only after it has
    /// sent a response. The limit therefore slows down a client that sends requests faster than the model responds.
    /// </summary>
    /// <value>The default is 32.</value>
    [Range(1, double.PositiveInfinity)]
    public int MaxStreamInFlight { get; set; } = 32;

    /// <summary>
    /// Maximum number of model versions that the repository index of the Open Inference Protocol can list. The index is not
    /// paginated, so if there are more versions, a request for it is rejected with HTTP 400.
    /// </summary>
    /// <value>The default is 10,000.</value>
    [Range(1, double.PositiveInfinity)]
    public int MaxRepositoryIndex { get; set; } = 10_000;

    /// <summary>
    /// Maximum concurrent requests in this process, including event streams and gRPC streams. Requests beyond the limit, except health
    /// probes, are rejected with HTTP 503 before their body is read. Requests with low-priority API keys are rejected once 80% of the limit
    /// is reached.
    /// </summary>
    /// <value>The default is 10,000. Beyond that load, responses would be too slow to be useful.</value>
    [Range(1, double.PositiveInfinity)]
    public int MaxConcurrentRequests { get; set; } = 10_000;

    /// <summary>
    /// Maximum bytes of HTTP bodies that this process holds in memory at once. A request that would exceed the limit is rejected with HTTP
    /// 503. If a request declares its length, the limit is checked before the body is read. Uploads to disk and gRPC messages do not count
    /// towards the limit.
    /// </summary>
    /// <value>The default is 1 GiB.</value>
    public long MaxBytesInFlight { get; set; } = 1L << 30;

    /// <summary>Seconds that a 429 response asks the client to wait (Retry-After header), unless the gateway has a better estimate.</summary>
    /// <value>The default is 1.</value>
    [Range(1, 3_600)]
    public int RetryAfterBusySeconds { get; set; } = 1;

    /// <summary>Seconds that a 503 response asks the client to wait (Retry-After header), unless the gateway has a better estimate.</summary>
    /// <value>The default is 5: about as long as a failover takes.</value>
    [Range(1, 3_600)]
    public int RetryAfterUnavailableSeconds { get; set; } = 5;

    /// <summary>
    /// The path prefix under which a proxy serves this gateway, such as <c>/team/ml</c>. Links, redirects and cookies include the prefix,
    /// whether or not the proxy strips it from requests. The option is not needed if the proxy sends <c>X-Forwarded-Prefix</c>.
    /// </summary>
    /// <value>The default is empty, so only the proxy's header can set a prefix.</value>
    public string PathBase { get; set; } = "";

    IEnumerable<string> ICheckedOptions.Problems()
    {
        if (MaxBytesInFlight < MaxInferenceBytes)
            yield return $"{nameof(MaxBytesInFlight)}: expected {MaxInferenceBytes} or more, got {MaxBytesInFlight}.";
        if (string.IsNullOrWhiteSpace(ServerName))
            yield return $"{nameof(ServerName)}: expected a name, got '{ServerName}'.";
        if (PathBase.Length > 0 && !ProxyPath.IsValid(PathBase))
            yield return $"{nameof(PathBase)}: expected {ProxyPath.Expected}, got '{PathBase}'.";
        foreach (var root in ImportRoots.Where(root => !Path.IsPathFullyQualified(root)))
            yield return $"{nameof(ImportRoots)}: expected absolute paths, got '{root}'.";
        foreach (var origin in Origins.Where(origin => !WebOrigin.IsValid(origin)))
            yield return $"{nameof(Origins)}: expected {WebOrigin.Expected}, got '{origin}'.";
    }
}
