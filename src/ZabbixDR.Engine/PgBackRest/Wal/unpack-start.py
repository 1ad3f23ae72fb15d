# Prints the first 40 bytes of its compressed input. The argument is the file's extension.
import ctypes
import sys

# The largest block of these formats is LZ4's, with 4 MiB.
kind, packed = sys.argv[1], sys.stdin.buffer.read(5 << 20)
source, start = ctypes.create_string_buffer(packed), ctypes.create_string_buffer(40)
if kind == "gz":
    import zlib
    start.raw = zlib.decompressobj(31).decompress(packed, 40)
elif kind == "bz2":
    import bz2
    start.raw = bz2.BZ2Decompressor().decompress(packed, 40)
elif kind == "lz4":
    lz4, context = ctypes.CDLL("liblz4.so.1"), ctypes.c_void_p()
    lz4.LZ4F_createDecompressionContext(ctypes.byref(context), 100)
    room, length = ctypes.c_size_t(40), ctypes.c_size_t(len(packed))
    lz4.LZ4F_decompress(context, start, ctypes.byref(room), source, ctypes.byref(length), None)
else:
    zstd, buffer = ctypes.CDLL("libzstd.so.1"), ctypes.c_size_t * 3
    zstd.ZSTD_createDStream.restype = ctypes.c_void_p
    zstd.ZSTD_decompressStream(
        ctypes.c_void_p(zstd.ZSTD_createDStream()),
        buffer(ctypes.addressof(start), 40, 0),
        buffer(ctypes.addressof(source), len(packed), 0))
sys.stdout.buffer.write(start.raw)
