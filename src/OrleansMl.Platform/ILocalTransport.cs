namespace OrleansMl.Platform;

/// <summary>Duplex streams between the processes of one user on one machine. An address is an absolute path in a private folder.</summary>
public interface ILocalTransport
{
    /// <summary>Opens an address. A client can connect as soon as this method returns.</summary>
    ILocalListener Listen(string path);

    /// <summary>Returns a stream that one thread may read while another writes.</summary>
    /// <exception cref="IOException">No process listens at the address.</exception>
    Stream Connect(string path);
}
