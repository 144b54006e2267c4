using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Messaging;
using static System.FormattableString;

namespace OrleansMl.Contracts.Trust.Tls;

/// <summary>
/// Secures Orleans connections with mutual TLS. Each side presents a certificate from the cluster's certificate authority and checks the
/// role in the peer's certificate.
/// </summary>
/// <param name="source">The local certificate.</param>
/// <param name="check">Validates the peer's certificate.</param>
/// <param name="isServer">Whether the peer opened the connection.</param>
/// <param name="roles">The roles that the peer may have.</param>
/// <param name="logger">Logs why a connection was rejected.</param>
public sealed partial class TlsConnectionMiddleware(
    CertificateSource source,
    PeerCertificateCheck check,
    bool isServer,
    IReadOnlyList<string> roles,
    ILogger<TlsConnectionMiddleware> logger
) : IConnectionMiddleware
{
    // Keeps an unauthenticated, silent peer from holding a connection open.
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(10);
    private const SslProtocols Protocols = SslProtocols.Tls12 | SslProtocols.Tls13;

    /// <inheritdoc/>
    public async Task OnConnectionAsync(ConnectionContext context, ConnectionDelegate next)
    {
        ArgumentNullException.ThrowIfNull(context);
        ArgumentNullException.ThrowIfNull(next);
        var transport = context.Transport;
        string? rejection = null;
        await using var stream = new SslStream(
            new DuplexStream(transport),
            leaveInnerStreamOpen: false
        );
        using (var timeout = new CancellationTokenSource(HandshakeTimeout))
        {
            try
            {
                await (
                    isServer
                        ? stream.AuthenticateAsServerAsync(
                            Server(ValidateCertificate),
                            timeout.Token
                        )
                        : stream.AuthenticateAsClientAsync(
                            Client(ValidateCertificate),
                            timeout.Token
                        )
                );
            }
            catch (Exception error)
                when (error
                        is AuthenticationException
                            or IOException
                            or OperationCanceledException
                            or ConnectionAbortedException
                )
            {
                var reason = rejection
                    ?? (
                        error is OperationCanceledException
                            ? Invariant(
                                $"the peer did not finish the handshake within {HandshakeTimeout.TotalSeconds} s"
                            )
                            : error.Message
                    );
                LogRejected(isServer ? "from" : "to", context.RemoteEndPoint?.ToString(), reason);
                context.Abort();
                await transport.Output.CompleteAsync();
                await transport.Input.CompleteAsync();
                // The connecting side must learn of the failure immediately.
                if (!isServer)
                    throw new ConnectionAbortedException(
                        $"TLS with {context.RemoteEndPoint} failed: {reason}",
                        error
                    );
                return;
            }
        }
        var pipe = new TlsPipe(stream);
        context.Transport = pipe;
        try
        {
            await next(context);
        }
        finally
        {
            await pipe.CompleteAsync();
            context.Transport = transport;
        }

        bool ValidateCertificate(
            object sender,
            X509Certificate? certificate,
            X509Chain? chain,
            SslPolicyErrors errors
        )
        {
            rejection = check.Refusal(
                certificate as X509Certificate2,
                chain?.ChainPolicy.ExtraStore,
                asServer: !isServer,
                roles
            );
            return rejection is null;
        }
    }

    private SslServerAuthenticationOptions Server(RemoteCertificateValidationCallback validate) =>
        new()
        {
            ServerCertificateContext = source.Current,
            ClientCertificateRequired = true,
            EnabledSslProtocols = Protocols,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            RemoteCertificateValidationCallback = validate,
        };

    private SslClientAuthenticationOptions Client(RemoteCertificateValidationCallback validate) =>
        new()
        {
            // Validation checks the certificate's role, not this host name.
            TargetHost = "orleansml",
            ClientCertificateContext = source.Current,
            EnabledSslProtocols = Protocols,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            RemoteCertificateValidationCallback = validate,
        };

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "A connection {Direction} {Peer} was rejected: {Reason}."
    )]
    private partial void LogRejected(string direction, string? peer, string reason);

    private sealed class TlsPipe(SslStream stream) : IDuplexPipe
    {
        public PipeReader Input { get; } =
            PipeReader.Create(stream, new StreamPipeReaderOptions(leaveOpen: true));

        public PipeWriter Output { get; } =
            PipeWriter.Create(stream, new StreamPipeWriterOptions(leaveOpen: true));

        public async ValueTask CompleteAsync()
        {
            await Input.CompleteAsync();
            await Output.CompleteAsync();
        }
    }
}
