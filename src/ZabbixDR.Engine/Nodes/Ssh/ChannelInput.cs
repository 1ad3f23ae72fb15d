using ZabbixDR.Engine.Nodes.Streams;

namespace ZabbixDR.Engine.Nodes.Ssh;

/// <summary>
/// The input of an SSH channel. Either side may close the channel while a thread writes, and SSH.NET may then send data
/// after its SSH_MSG_CHANNEL_CLOSE. sshd answers that by dropping the connection, with all other commands on it. So
/// data is sent under the lock with which SSH.NET closes the channel.
/// </summary>
/// <remarks>
/// It is no <see cref="Streams.WriteOnlyStream"/>: SSH.NET's writes block, so it needs the asynchronous write of
/// <see cref="Stream"/>, which runs them on the thread pool, one at a time.
/// </remarks>
/// <param name="input">SSH.NET's own stream, which sends nothing on a closed channel.</param>
/// <param name="underLock">Runs an action under that lock.</param>
/// <param name="window">Reads how many bytes the node accepts at the moment.</param>
internal sealed class ChannelInput(Stream input, Action<Action> underLock, Func<uint> window) : SequentialStream
{
    public override bool CanRead => false;

    public override void Write(byte[] buffer, int offset, int count)
    {
        for (var end = offset + count; offset < end;)
        {
            var length = (int)Math.Min(end - offset, window());
            if (length == 0)
            {
                // The window is used up, and SSH.NET waits for a new one. Under the lock, that wait could block the
                // thread of the connection. So one byte is sent without the lock, and may still follow a close.
                input.Write(buffer, offset++, 1);
                continue;
            }

            underLock(() => input.Write(buffer, offset, length));
            offset += length;
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    // This sends SSH_MSG_CHANNEL_EOF, which must not follow the close either.
    protected override void Dispose(bool disposing)
    {
        underLock(input.Dispose);
        base.Dispose(disposing);
    }
}
